import { type HostShell, LOGIN_SHELL } from '../supervised.js';
import { buildEnterScript, type ContainerRef } from './enter-script.js';
import { VIEW } from './paths.js';

/** Returns how to start a shell inside a container. This needs root on the machine that runs the container. */
export const getContainerShell = (container: ContainerRef, sudo: boolean): HostShell => ({
  enter: `${sudo ? 'sudo -n ' : ''}${LOGIN_SHELL.enter}`,
  preamble: buildEnterScript(container),
  journalDir: VIEW.journal,
});
