const SIGNALS: Readonly<Record<number, string>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  4: 'SIGILL',
  6: 'SIGABRT',
  7: 'SIGBUS',
  9: 'SIGKILL',
  11: 'SIGSEGV',
  15: 'SIGTERM',
};

export const getSignalName = (number: number): string => SIGNALS[number] ?? `signal ${number}`;

/** If `programs` is empty, the command lists every process that a signal has suspended. */
export const buildProcessStatesCommand = (programs: readonly string[]): string =>
  programs.length > 0 ? `ps -o pid=,stat= -C ${programs.join()}` : 'ps -e -o pid=,stat= | grep T';

export const BOOT_TIME_COMMAND = 'grep btime /proc/stat';

/** Returns the time at which the host booted, in epoch ms, or 0 if the output does not have it. */
export const parseBootTime = (output: string): number => 1_000 * Number(/^btime (\d+)$/m.exec(output)?.[1] ?? 0);

/** Extracts each process's state letters from `ps -o pid=,stat=` lines anywhere in the output. `cgroup=` may follow. */
export const parseProcessStates = (output: string): ReadonlyMap<number, string> =>
  new Map(
    [...output.matchAll(/^ *(\d+) +(\S+)(?: +\d+:.*)?$/gm)].map(([, pid, letters = '']) => [Number(pid), letters]),
  );
