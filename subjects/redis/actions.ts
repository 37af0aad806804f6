import type { Action } from '../../src/subject/action.js';
import { disconnectClient } from './actions/disconnect-client.js';
import { failOver } from './actions/fail-over.js';
import { resumeProcess, startServer } from './actions/processes.js';
import { raiseBufferLimit } from './actions/raise-buffer-limit.js';
import { resetSentinel } from './actions/reset-sentinel.js';
import { restoreSetting } from './actions/restore-setting.js';
import type { RedisState } from './state.js';

/** Actions that Medic can take on Redis. */
export const ACTIONS: readonly Action<RedisState>[] = [
  startServer,
  resumeProcess,
  failOver,
  restoreSetting,
  disconnectClient,
  resetSentinel,
  raiseBufferLimit,
];
