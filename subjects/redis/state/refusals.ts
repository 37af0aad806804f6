import type { Server } from '../state.js';
import { formatBytes } from './format.js';

/** Memory usage below this share of `maxmemory` would not explain OOM errors, so it is not shown with them. */
const NEARLY_FULL_SHARE = 0.9;

export type WriteRefusalReason = 'memory' | 'snapshot' | 'replicas';

export interface RefusedWrites {
  readonly kind: WriteRefusalReason;
  readonly words: string;
}

export function getWriteRefusal(server: Server): RefusedWrites | null {
  const { info, recent, settings } = server;
  if (!info.known || info.value.role !== 'primary') return null;
  const { memory, persistence, goodReplicas } = info.value;
  const got = recent?.refused;
  const set = settings.known ? settings.value : {};
  const isFull = memory.maxBytes > 0 && memory.usedBytes >= memory.maxBytes && memory.policy === 'noeviction';
  if (got && got.OOM > 0 && memory.usedBytes < NEARLY_FULL_SHARE * memory.maxBytes)
    return { kind: 'memory', words: `${got.OOM} commands were recently rejected for lack of memory (OOM)` };
  if (isFull || (got && got.OOM > 0))
    return {
      kind: 'memory',
      words: `${formatBytes(memory.usedBytes)} of ${formatBytes(memory.maxBytes)} of memory is in use (OOM)`,
    };
  const isStopped = persistence.isRdbFailing && set['stop-writes-on-bgsave-error'] === 'yes' && set.save !== '';
  if (persistence.isAofOn && persistence.isAofFailing)
    return { kind: 'snapshot', words: 'the server cannot write its AOF (MISCONF)' };
  if (isStopped || (got && got.MISCONF > 0))
    return { kind: 'snapshot', words: 'the server cannot write snapshots (MISCONF)' };
  const needed = Number(set['min-replicas-to-write'] ?? 0);
  if ((goodReplicas !== null && goodReplicas < needed) || (got && got.NOREPLICAS > 0))
    return {
      kind: 'replicas',
      words: `${goodReplicas ?? 'too few'} of ${needed || 'the'} required replicas are in sync (NOREPLICAS)`,
    };
  return null;
}
