import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { markOf, NAME_MARK } from './leftovers.js';

/** Returns the PID of a machine's init as seen from the underlying machine, or `undefined` if the machine is off. */
export function initOf(dir: string, name: string): number | undefined {
  const marks = [markOf(dir), `${NAME_MARK}=${name}`];
  return everyPid().find((pid) => {
    const environment = read(`/proc/${pid}/environ`).split('\0');
    return marks.every((mark) => environment.includes(mark)) && innerPidOf(pid) === 1;
  });
}

/** Translates a PID inside a machine, identified by its init, to the PID on the underlying machine. */
export function outerPidOf(init: number, inner: number): number | undefined {
  const space = spaceOf(init);
  return everyPid().find((pid) => innerPidOf(pid) === inner && spaceOf(pid) === space);
}

const everyPid = (): readonly number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);

/** Returns the innermost PID from a line such as `NSpid: 4711 1`, which lists the outermost first. */
const innerPidOf = (pid: number): number => Number(/^NSpid:.*\s(\d+)$/m.exec(read(`/proc/${pid}/status`))?.[1]);

function spaceOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return undefined;
  }
}

/** Returns a file's contents, or an empty string if it cannot be read or the process has exited. */
function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
