import { sep } from 'node:path';
import { packageRoot } from './package-root.js';

/** The command that runs Medic: its name if npm installed it, or its path in a checkout. */
export const MEDIC = packageRoot().includes(`${sep}node_modules${sep}`) ? 'medic' : './medic';

/** Replaces `./medic` with the command of this installation. Workflows and the domain cannot know it, so their text says `./medic`. */
export const withCommandName = (text: string, command = MEDIC): string =>
  text.replace(/(?<![\w./~-])\.\/medic(?= [a-z-]|`)/g, command);
