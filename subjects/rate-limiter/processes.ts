import type { Target } from '../../src/domain/ids.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { buildPlaceholderCommands, type ProcessCommands } from '../shared/processes/manager.js';

/** Returns the shell commands that inspect, start, resume and stop a node's process. */
export const getProcessCommands = (node: Target): ProcessCommands =>
  LABCTL.commands(node) ?? buildPlaceholderCommands(node);
