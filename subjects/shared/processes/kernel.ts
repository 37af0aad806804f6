/** Numbers of Linux. */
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

export const signalNumbered = (number: number): string => SIGNALS[number] ?? `signal ${number}`;

/** What `ps -o pid=,stat=` printed, wherever it stands in an output: the letters of each process. */
export const lettersIn = (output: string): ReadonlyMap<number, string> =>
  new Map([...output.matchAll(/^ *(\d+) +(\S+)$/gm)].map(([, pid, letters = '']) => [Number(pid), letters]));
