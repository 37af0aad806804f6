import type { Argv } from '../classifier.js';
import { type OptionSpec, readOptions } from '../shell/options.js';
import { isLiteral, literal } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';

/** Says which argument keeps a known program from being a read. */
export function explainArguments({ words }: Argv, spec: OptionSpec): string {
  const program = getProgramName(words);
  const args = words.slice(1);
  const isKnown = (text: string) => readOptions([text, '1', '1'].map(literal), spec) !== null;
  const option = args.find(({ text }) => /^--?[a-zA-Z]/.test(text) && !isKnown(text));
  if (option) return `\`${option.text}\` is not known to be a read-only option of ${program}; ${describeOptions(spec)}`;
  const variable = args.find(
    (word) =>
      !isLiteral(word) && !word.pipe && word.sample === undefined && (word.dynamic || !word.text.startsWith('/')),
  );
  if (variable)
    return `\`${variable.text}\` is known only at run time; look it up in a query of its own, and write it out`;
  return `${program} is not known to only read with these operands; use absolute paths, and a script that only prints`;
}

function describeOptions({
  flags = '',
  valued = '',
  attached = '',
  longs = [],
  longValued = [],
  dashes,
}: OptionSpec): string {
  const names = [...new Set([...flags, ...valued, ...attached, ...longs, ...longValued])];
  const options = names.map((name) => (name.length === 1 || dashes === 'one' ? `-${name}` : `--${name}`));
  return options.length > 0 ? `these are: ${options.join(' ')}` : 'use it without options';
}

/** Programs that people use to look, but that are not reads. Each has the reason, and the nearest read. */
const ALTERNATIVES: readonly (readonly [programs: RegExp, advice: string])[] = [
  [
    /^(psql|mysql|mariadb|mongo|mongosh|cqlsh|clickhouse-client)$/,
    "a database client can run any statement; use the service's own queries or console",
  ],
  [
    /^(tcpdump|tshark|ngrep|iftop)$/,
    'a capture shows secrets and customer data; use `ss -tin`, `ip -s link` or `nstat -asz`',
  ],
  [
    /^(strace|ltrace|gdb|perf|bpftrace|jstack|jmap|jcmd|py-spy)$/,
    'it can pause or slow the process; use `pidstat 1 3`, `ps -L` or `sudo -n cat /proc/PID/stack`',
  ],
  [/^(python3?|perl|ruby|node|php|lua)$/, 'a script can do anything; use grep, awk, sed or jq'],
  [
    /^(watch|htop|atop|glances|vim?|nano)$/,
    'it waits for a terminal; run a read once, such as `top -b -n 1` or `cat FILE`',
  ],
  [/^(telnet|socat|nmap)$/, 'it can send anything; use `nc -zv HOST PORT` or `curl`'],
  [
    /^git$/,
    "a repository's configuration can make git run any program; use the service's source if it is configured, or `cat .git/HEAD`",
  ],
  [/^nginx$/, 'even `nginx -t` creates log files; use `grep -R TEXT /etc/nginx/`, or the error log'],
];

export const findAlternative = (program: string): string | undefined =>
  ALTERNATIVES.find(([programs]) => programs.test(program))?.[1];
