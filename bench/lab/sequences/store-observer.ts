import type { Lab } from '../../../lab/labd/client.js';
import type { NodeReport } from '../../../lab/labd/report.js';
import { probe } from './probe.js';
import type { Row } from './rows.js';

/** Reads every store's process state and status port, and returns them as fields of a recording row. */
export async function observeStores(lab: Lab, limitMs: number): Promise<Pick<Row, 'proc' | 'status_ms'>> {
  const { stores } = lab.topology();
  const [nodes, ...statuses] = await Promise.all([
    lab.ps(),
    ...stores.map(({ statusAddress }) => probe(`http://${statusAddress}/status`, limitMs, (text) => text)),
  ]);
  const getNodeState = (name: string) => nodes.find((node) => node.name === name)?.state ?? 'exited';
  return {
    proc: stores.map(({ name }) => PROCESS_STATE_LETTERS[getNodeState(name)]).join(''),
    status_ms: statuses.map((status) => (status.kind === 'answer' ? Math.round(status.ms) : status.kind)),
  };
}

/** Linux process state letters. */
const PROCESS_STATE_LETTERS: Readonly<Record<NodeReport['state'], string>> = { running: 'S', paused: 'T', exited: '-' };
