import type { Target } from '../../src/domain/ids.js';
import { type ChangeAction, defineAction, getTargetItem, getTargetNode } from '../../src/subject/action.js';
import { getCheckOutcomes } from '../../src/subject/check-outcome.js';
import type { Contribution } from '../../src/subject/contribution.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import { getHostState } from '../shared/host-diagnostics/view.js';
import { no, unknown, yes } from '../shared/verdicts/verdict.js';
import { buildStoreCall } from './services.js';
import { getSettingAccess } from './settings-access.js';
import type { TikvState } from './state.js';

/**
 * ID of the health check, defined in YAML, that reads a store's compaction setting. This action relies on that check,
 * because Medic's regular polling of the cluster does not read a store's configuration.
 */
const CHECK = 'compaction-disabled';

const SETTINGS = ['defaultcf', 'writecf', 'lockcf'].map((cf) => [`rocksdb.${cf}.disable-auto-compactions`, false]);

/** Turns automatic compaction on again in a running store. TiKV also writes the change to its configuration file. */
const enableCompaction = defineAction<TikvState>({
  name: 'enable-compaction',
  describe: (target) => `turn on automatic compaction on ${target}`,
  cures: [CHECK],
  precondition: (state, target) => checkCompaction(state, target, 'off'),
  call: (node) => ({ ...buildStoreCall(node, 'POST', '/config'), body: JSON.stringify(Object.fromEntries(SETTINGS)) }),
  needsNoRollback: "automatic compaction is TiKV's default, and turning it off again would repair nothing",
  isDone: (state, target) => checkCompaction(state, target, 'on'),
  timeoutMs: 30_000,
});

/**
 * Reverts a systemd override by moving its file aside, so that the unit's previous settings apply. The file is kept.
 * The target is the node name followed by the path.
 */
const disableSystemdOverride: ChangeAction<TikvState> = {
  name: 'put-back-setting',
  usage: 'set a recently changed systemd drop-in aside, and start the node; the target is "NODE PATH"',
  cures: ['crash-loop'],
  needsHost: true,
  precondition: checkSettingPresent,
  changes: [
    (target) => ({ kind: 'move', path: getTargetItem(target) }),
    () => ({ kind: 'control-unit', operation: 'start' }),
  ],
  findEquivalentTarget: ([move, restart, ...more], node) =>
    move?.kind === 'move' && move.to === undefined && restart?.kind === 'control-unit' && more.length === 0
      ? `${node} ${move.path}`
      : null,
};

/** The repairs that no TiKV mode declares, and the requests with which a plan can change a running node. */
export const TIKV_CHANGES: Contribution<TikvState> = {
  name: 'operations',
  actions: [enableCompaction, disableSystemdOverride],
  getSettingAccess,
  adminCalls: [
    {
      name: 'resume-grpc',
      description: "Resumes a store's gRPC server after it was paused through the status port.",
      roles: ['store'],
      call: (node) => buildStoreCall(node, 'PUT', '/resume_grpc'),
      inverse: { description: 'pause the gRPC server', call: (node) => buildStoreCall(node, 'PUT', '/pause_grpc') },
    },
  ],
};

function checkCompaction(state: TikvState, target: Target, wanted: 'on' | 'off'): CheckVerdict {
  const { verdict = 'unknown' } = getCheckOutcomes(state, target).find(({ id }) => id === CHECK) ?? {};
  if (verdict === 'unknown') return unknown(`the check ${CHECK} has no result for ${target}`);
  const actual = verdict === 'passing' ? 'on' : 'off';
  return (actual === wanted ? yes : no)(`automatic compaction of ${target} is ${actual}`);
}

function checkSettingPresent(state: TikvState, target: Target): CheckVerdict {
  const node = getTargetNode(target);
  const host = getHostState(state, node);
  if (host === null) return unknown(`the systemd settings of ${node} are not known`);
  const name = state.units?.find((unit) => unit.node === node)?.name;
  const found = host.settings?.find(({ unit, path }) => unit === name && path === getTargetItem(target));
  return found
    ? yes(`${found.path} sets ${found.lines.join(', ') || 'nothing'}`)
    : no(`the targeted file is not a recently changed systemd override of ${node}`);
}
