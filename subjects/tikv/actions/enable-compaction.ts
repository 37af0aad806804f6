import { getCheckOutcomes } from '../../../src/checks/outcome.js';
import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import type { TikvState } from '../state.js';

/**
 * ID of the health check, defined in YAML, that reads a store's compaction setting. This action relies on that check,
 * because Medic's regular polling of the cluster does not read a store's configuration.
 */
const CHECK = 'compaction-disabled';
const SETTINGS = ['defaultcf', 'writecf', 'lockcf'].map((cf) => [`rocksdb.${cf}.disable-auto-compactions`, false]);

/** Turns automatic compaction on again in a running store. TiKV also writes the change to its configuration file. */
export const enableCompaction = defineAction<TikvState>({
  name: 'enable-compaction',
  describe: (target) => `turn on automatic compaction on ${target}`,
  cures: [CHECK],
  precondition: (state, target) => checkCompaction(state, target, 'off'),
  call: (node) => ({
    kind: 'http',
    api: 'tikv-status',
    node,
    method: 'POST',
    path: '/config',
    body: JSON.stringify(Object.fromEntries(SETTINGS)),
  }),
  needsNoRollback: "automatic compaction is TiKV's default, and turning it off again would repair nothing",
  isDone: (state, target) => checkCompaction(state, target, 'on'),
  timeoutMs: 30_000,
});

function checkCompaction(state: TikvState, target: Target, wanted: 'on' | 'off'): CheckVerdict {
  const { verdict = 'unknown' } = getCheckOutcomes(state, target).find(({ id }) => id === CHECK) ?? {};
  if (verdict === 'unknown') return unknown(`the check ${CHECK} has no result for ${target}`);
  const actual = verdict === 'passing' ? 'on' : 'off';
  return (actual === wanted ? yes : no)(`automatic compaction of ${target} is ${actual}`);
}
