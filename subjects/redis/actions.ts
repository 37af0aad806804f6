import type { Action } from '../../src/subject/action.js';
import { failOver } from './actions/fail-over.js';
import { resumeProcess, startServer } from './actions/processes.js';
import { restoreSetting } from './actions/restore-setting.js';
import type { RedisState } from './state.js';

/** Actions that Medic can take on Redis. */
export const ACTIONS: readonly Action<RedisState>[] = [startServer, resumeProcess, failOver, restoreSetting];
