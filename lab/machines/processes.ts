import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { getLabMarker, MACHINE_NAME_VARIABLE } from './leftovers.js';

/** Returns the PID of a machine's init as seen from outside that machine, or `undefined` if the machine is off. */
export function findInitPid(dir: string, name: string): number | undefined {
  const marks = [getLabMarker(dir), `${MACHINE_NAME_VARIABLE}=${name}`];
  return listPids().find((pid) => {
    const environment = readOrEmpty(`/proc/${pid}/environ`).split('\0');
    return marks.every((mark) => environment.includes(mark)) && readInnerPid(pid) === 1;
  });
}

/**
 * Translates a PID inside a lab machine to the same process's PID outside it. `init` is the PID of the machine's init
 * process.
 */
export function toHostPid(init: number, inner: number): number | undefined {
  const space = readPidNamespace(init);
  return listPids().find((pid) => readInnerPid(pid) === inner && readPidNamespace(pid) === space);
}

const listPids = (): readonly number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);

/**
 * Returns a process's PID in its innermost namespace. Parses a line such as `NSpid: 4711 1`, which lists the outermost
 * PID first.
 */
const readInnerPid = (pid: number): number =>
  Number(/^NSpid:.*\s(\d+)$/m.exec(readOrEmpty(`/proc/${pid}/status`))?.[1]);

function readPidNamespace(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return undefined;
  }
}

/**
 * Returns the contents of a file in `/proc`, or an empty string if it cannot be read, for example because its process
 * has exited.
 */
function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
