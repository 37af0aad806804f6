import { parseInfoFields } from '../../../src/domain/text/redis-info.js';
import { resolveReachableAddress } from '../../../src/subject/address.js';
import type { ClusterNode, ClusterState } from '../state.js';

const SLOT_COUNT = 16_384;

/** Parses `CLUSTER INFO` and `CLUSTER NODES` from the node at `from`, which may not know its own address. */
export function parseClusterState(info: string, nodes: string, from: string): ClusterState {
  const fields = parseInfoFields(info);
  const count = (name: string) => Number(fields.get(name) ?? 0);
  return {
    isOk: fields.get('cluster_state') === 'ok',
    uncoveredSlots: SLOT_COUNT - count('cluster_slots_assigned') + count('cluster_slots_fail'),
    nodes: nodes.split('\n').flatMap((line) => (line.trim() === '' ? [] : [parseClusterNode(line, from)])),
  };
}

/**
 * Parses a line such as `07c3 10.0.0.4:6379@16379,host master - 0 1426238317239 4 connected 0-5460 5462 [93-<-292f]`.
 */
function parseClusterNode(line: string, from: string): ClusterNode {
  const [id = '', at = '', flags = '', primary = '-', , , , , ...slots] = line.split(' ');
  const marks = flags.split(',');
  return {
    id,
    address: resolveReachableAddress(at.replace(/@.*$/, ''), from),
    role: marks.includes('slave') ? 'replica' : 'primary',
    primaryId: primary === '-' ? null : primary,
    isFailing: marks.some((mark) => /^fail\??$/.test(mark)),
    slots: slots.reduce((sum, range) => sum + countSlots(range), 0),
  };
}

/** Counts the slots in a range. Entries in brackets are migrating to or from another node and are not counted. */
function countSlots(range: string): number {
  const [, from, to] = /^(\d+)(?:-(\d+))?$/.exec(range.trim()) ?? [];
  return from === undefined ? 0 : Number(to ?? from) - Number(from) + 1;
}
