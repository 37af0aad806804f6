import { quote } from '../../util/quote.js';
import { buildShellScript } from '../../util/shell-file.js';
import { type HostShell, LOGIN_SHELL } from '../supervised.js';
import { STATE_FOLDER, VIEW } from './paths.js';

interface ContainerRef {
  readonly engine: 'docker' | 'podman';
  readonly name: string;
}

/** Runs commands inside a container, with the programs of the machine that hosts it. See enter.sh. */
export function getContainerShell({ engine, name }: ContainerRef, sudo: boolean): HostShell {
  const script = buildShellScript('src/host/container/enter.sh', { engine, name, state: `${STATE_FOLDER}/${name}` });
  return {
    enter: `${sudo ? 'sudo -n ' : ''}${LOGIN_SHELL.enter}`,
    preamble: `exec ${LOGIN_SHELL.enter} -c ${quote(script)}`,
    journalDir: VIEW.journal,
  };
}
