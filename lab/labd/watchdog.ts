import { spawn } from 'node:child_process';
import type { ProcessIdentity } from './process-status.js';

/** A process that outlives the lab daemon (labd) by two seconds and kills any nodes left behind. */
export interface Watchdog {
  watch(process: ProcessIdentity): void;
  /** Stops the watchdog after labd has stopped its own nodes. */
  stop(): void;
}

/**
 * Starts the watchdog, a plain shell that uses 1 MB of memory and reads the processes to watch from a pipe.
 *
 * If labd is killed, nodes exit when their stdin pipes close, but a frozen node cannot. When the pipe from labd to the
 * watchdog closes, the watchdog waits briefly and kills each watched process that is still running. It compares start
 * times to guard against PID reuse.
 */
export function startWatchdog(): Watchdog {
  // The watchdog leaves labd's process group, so that it survives if the whole group is killed.
  const shell = spawn('/bin/sh', ['-c', SCRIPT], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  shell.stdin.on('error', () => undefined);
  // Ignore a failure to start the shell. The lab still works without the watchdog, but frozen nodes would outlive a
  // killed labd.
  shell.on('error', () => undefined);
  return {
    watch: ({ pid, start }) => shell.stdin.write(`${pid} ${start}\n`),
    stop: () => shell.kill('SIGKILL'),
  };
}

/**
 * The watchdog's shell script. In /proc/<pid>/stat, the start time is the 20th field after `pid (name) `. The name may
 * contain spaces.
 */
const SCRIPT = `
trap '' INT TERM HUP
watched=''
while read -r pid start; do watched="$watched $pid:$start"; done
sleep 2
for one in $watched; do
  pid=\${one%:*}
  stat=$(cat /proc/$pid/stat) || continue
  set -- \${stat##*) }
  if [ "\${20}" = "\${one#*:}" ]; then kill -KILL $pid; fi
done
`;
