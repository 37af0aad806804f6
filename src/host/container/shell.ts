import { type HostShell, LOGIN_SHELL } from '../supervised.js';
import { buildEnterScript, type ContainerRef } from './enter-script.js';
import { VIEW } from './paths.js';

export const getContainerShell = (container: ContainerRef, sudo: boolean): HostShell => ({
  enter: `${sudo ? 'sudo -n ' : ''}${LOGIN_SHELL.enter}`,
  preamble: buildEnterScript(container),
  journalDir: VIEW.journal,
});
