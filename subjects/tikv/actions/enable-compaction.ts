import { checkPasses } from '../../../src/checks/health-checks.js';
import type { Action } from '../../../src/subject/action.js';
import { no, yes } from '../../shared/verdicts/verdict.js';
import type { TikvState } from '../state.js';

/** The YAML check that reads the setting. The cluster state does not include a store's configuration. */
const CHECK = 'compaction-disabled';
const SETTINGS = ['defaultcf', 'writecf', 'lockcf'].map((cf) => [`rocksdb.${cf}.disable-auto-compactions`, false]);

/** Turns automatic compaction on again in a running store. TiKV also writes the change to its configuration file. */
export const enableCompaction: Action<TikvState> = {
  name: 'enable-compaction',
  describe: (target) => `turn on automatic compaction on ${target}`,
  cures: [CHECK],
  precondition(state, target) {
    const { verdict, reason } = checkPasses(state, CHECK, target);
    if (verdict === 'unknown') return { verdict, reason };
    return verdict === 'no' ? yes(reason) : no(`automatic compaction is already on for ${target}`);
  },
  call: (node) => ({
    kind: 'http',
    api: 'tikv-status',
    node,
    method: 'POST',
    path: '/config',
    body: JSON.stringify(Object.fromEntries(SETTINGS)),
  }),
  inverse: () => ({
    kind: 'none',
    why: "automatic compaction is TiKV's default, and turning it off again would repair nothing",
  }),
  isDone: (state, target) => checkPasses(state, CHECK, target),
  timeoutMs: 30_000,
};
