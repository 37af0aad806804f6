import type { NamedAction } from '../../src/subject/action.js';
import { cancelRemoval } from './actions/cancel-removal.js';
import { disableSystemdOverride } from './actions/disable-systemd-override.js';
import { enableCompaction } from './actions/enable-compaction.js';
import { deleteFilterRule, deleteQueue } from './actions/host-faults.js';
import { restoreAddPeerLimit, restoreLeaderWeight, restoreLimit, restoreRemovePeerLimit } from './actions/limits.js';
import { moveFileAside } from './actions/move-file-aside.js';
import { resumeProcess } from './actions/resume-process.js';
import { removeScheduler, resumeScheduler } from './actions/schedulers.js';
import { startPdMember, startStore } from './actions/start-node.js';
import type { TikvState } from './state.js';

/** Actions that Medic can take on a TiKV cluster. */
export const ACTIONS: readonly NamedAction<TikvState>[] = [
  startStore,
  resumeProcess,
  startPdMember,
  cancelRemoval,
  removeScheduler,
  resumeScheduler,
  restoreLimit,
  restoreAddPeerLimit,
  restoreRemovePeerLimit,
  restoreLeaderWeight,
  deleteFilterRule,
  deleteQueue,
  moveFileAside,
  disableSystemdOverride,
  enableCompaction,
];
