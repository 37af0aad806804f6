import type { OpenSubject } from '../../../src/subject/type.js';
import { TIKV } from '../lab.js';
import type { TikvState } from '../state.js';
import { createFleetTikv } from '../subject.js';

/** Presents a recorded cluster state as if it were a live cluster. It has no hosts, and every HTTP query fails. */
export function openRecorded(state: TikvState): OpenSubject<TikvState> {
  const { units, health } = state;
  const silent = {
    status: null,
    body: '',
    failure: 'a what-if run uses a recorded cluster state and cannot run live queries',
    node: null,
  };
  const endpoints = Object.fromEntries(health.pd.map(({ clientUrl }) => [new URL(clientUrl).host, 'pd']));
  return {
    subject: units
      ? createFleetTikv({ name: TIKV.name, units: () => units, hosts: units.map(({ host }) => host) })
      : TIKV,
    observer: { observe: async () => state, http: async () => silent, close: async () => {} },
    hosts: new Map(),
    endpoints: () => endpoints,
  };
}
