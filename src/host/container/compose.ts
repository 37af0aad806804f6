import { readShellFile } from '../../util/shell-file.js';

export const MAX_COMPOSE_BYTES = 128 * 1024;

/** Defines the shell functions `find_compose` and `outside`. */
export const COMPOSE_FUNCTIONS = readShellFile('src/host/container/compose.sh');
