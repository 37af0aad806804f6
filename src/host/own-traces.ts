import { truncateText } from '../domain/text/plain-text.js';
import { groupBy } from '../util/group-by.js';

/** One of Medic's shared SSH connections, as its host sees it. Repairs never use one. */
export interface OwnLogin {
  readonly user: string;
  readonly address: string;
  readonly port: string;
  /** The connection's sshd processes. */
  readonly pids: readonly string[];
  /** logind's session, or empty if there is none. */
  readonly session: string;
}

/** Runs a read's script, from standard input, as root. The argument tells it from a repair in sudo's log. */
export const READ_AS_ROOT = 'sudo -n bash -s medic-read';

/** Reads the line with which scripts/poll-shell.sh describes its login. */
export function parseOwnLogin(output: string): OwnLogin | null {
  const [, user, address = '', port = '', pids = '', session = ''] =
    /^medic-login (\S+) (\S+) (\d+) \S+ \d+ ([\d,]*) (\w*)\n/m.exec(output) ?? [];
  return user ? { user, address, port, pids: pids.match(/\d+/g) ?? [], session } : null;
}

const LISTS_TRACES = /\b(journalctl|ps|pgrep|ss|netstat)\b|\/log\/(auth\.log|secure|syslog|messages)/;
const MAX_LINE_CHARS = 500;
/** Anchored to the first colon that ends a word, so that a message cannot pose as another program's entry. */
const LOG_ENTRY = /^(?:\S*[^\s:] +)+([\w-]+)(?:\[(\d+)\])?: +(.*)$/;
const READ_FOLDER = String.raw`\S*/medic-read\.\w{10}/`;
const SUDO_READ = new RegExp(
  String.raw`^(\S+) : +(?:TTY=unknown ; )?PWD=\S+ ; USER=root ; COMMAND=(?:/usr)?/s?bin/(?:bash (?:-s medic-read|${READ_FOLDER}functions confine)|iptables-save -c|nft -a list ruleset)$`,
);
const SUDO_SESSION = /^pam_unix\(sudo:session\): session (opened|closed) /;
const SSH_ENDPOINT =
  /^(?:Accepted publickey for \S+ from|Received disconnect from|Disconnected from user \S+) (\S+) port (\d+)/;
const SSH_SESSION = /^pam_(?:unix\(sshd:session\): session \w+ for user ([^\s(]+)|env\(sshd:session\): deprecated )/;
const LOGIND_SESSION =
  /^(?:New session (\w+) of user (\S+)\.|Started .*Session (\w+) of [Uu]ser (\S+)\.|Removed session (\w+)\.|Session (\w+) logged out\..*|session-(\w+)\.scope: (?:Deactivated successfully|Succeeded|Consumed .*)\.)$/;
const READ_PROCESS = new RegExp(
  String.raw` ${READ_FOLDER}(functions (confine$|isolate |serve_files$)|bin/[^\s:]+( |$)|\d+\.(out|err)$)`,
);
/** The `sudo` and the shell that `READ_AS_ROOT` starts, and the snapshot script, whose command line is very long. */
const SCRIPT_PROCESS =
  /(?:^|[^:\s] +)(?:(?:sudo -n )?bash -s medic-read$|(?:timeout -k 1 \d+ )?bash --noprofile --norc -c (?:script=')?(?:runner|index_roots|index_files)=)/;
/** A shell that only waits for a command. It has no terminal, and has used no CPU time. */
const WAITING_SHELL = / \? .* (00:0)?0:00 bash --noprofile --norc( \/dev\/fd\/\d+)?$/;

/**
 * Removes the log entries, processes and sockets of Medic's own reads from a query's output, and says how many there
 * were. Whatever could be a person's, a repair's or an error stays.
 */
export function omitOwnTraces(command: string, output: string, logins: readonly OwnLogin[]): string {
  if (!LISTS_TRACES.test(command)) return output;
  const rest = logins.length === 0 ? output : omitReads(output, logins);
  return LISTS_PROCESSES.test(command) ? foldShells(rest) : rest;
}

const LISTS_PROCESSES = /\b(ps|pgrep)\b/;
/** A shell as Medic starts one: without arguments, or with a script, which begins with an assignment or a function. */
const SHELL_ROW =
  /^(.{0,200}?)((?:timeout -k 1 \d+ )?bash --noprofile --norc(?: \/dev\/fd\/\d+| -c \w+(?:=|\(\)).*)?)$/;
const CPU_TIME = / (\d[\d:-]*:\d\d) [ |\\_]*$/;
const MAX_SHELL_CHARS = 100;

/**
 * Shortens the rows of Medic's other shells, whichever columns were asked for, and lists each command once. They may
 * be a repair's, so none goes unmentioned, and one that has used CPU time keeps its row.
 */
function foldShells(output: string): string {
  const rows = output.split('\n').map((line, at) => {
    const [, columns = '', command] = SHELL_ROW.exec(line) ?? [];
    if (!command) return { key: `${at}`, line };
    const short = truncateText(command, MAX_SHELL_CHARS);
    const isBusy = /[1-9]/.test(CPU_TIME.exec(columns)?.[1] ?? '');
    return { key: isBusy ? `${at}` : short, line: columns + short };
  });
  return [...groupBy(rows, ({ key }) => key).values()]
    .map(([first, ...rest]) => `${first?.line}${rest.length > 0 ? ` [and ${rest.length} more like it]` : ''}`)
    .join('\n');
}

function omitReads(output: string, logins: readonly OwnLogin[]): string {
  const lines = output.split('\n');
  const entries = lines.map((line) => (line.length > MAX_LINE_CHARS ? null : LOG_ENTRY.exec(line)));
  const isSudoRead = (message = '') => SUDO_READ.exec(message)?.[1] === logins[0]?.user;
  const isReadByPid = new Map<string, boolean>();
  for (const [, program, pid, message] of entries.filter((entry) => entry !== null))
    if (program === 'sudo' && pid && message?.includes('COMMAND='))
      isReadByPid.set(pid, isReadByPid.get(pid) !== false && isSudoRead(message));
  const loginsByPid = new Map(logins.flatMap((login) => login.pids.map((pid) => [pid, login] as const)));
  const sessions = new Set(logins.map(({ session }) => session));
  // Session numbers start again at each boot, so a session counts as Medic's only after a line that names its user.
  const usersBySession = new Map<string, string | undefined>();
  // A connection stays open for a moment after the next has replaced it.
  const open = logins.slice(-2);

  const kept = lines.filter((line, at) => {
    const [, program = '', pid = '', message = ''] = entries[at] ?? [];
    if (program === 'sudo') return !(isSudoRead(message) || (isReadByPid.get(pid) && SUDO_SESSION.test(message)));
    if (program.startsWith('sshd') && pid) return !isOwnSshEntry(message, loginsByPid.get(pid));
    if (program.startsWith('systemd')) {
      const [session = '', user = usersBySession.get(session)] =
        LOGIND_SESSION.exec(message)?.slice(1).filter(Boolean) ?? [];
      usersBySession.set(session, message.startsWith('Removed') ? undefined : user);
      return !(session && sessions.has(session) && user === logins[0]?.user);
    }
    if (!pid && SCRIPT_PROCESS.test(line.slice(0, MAX_LINE_CHARS))) return false;
    // `ss -i` continues on an indented line, which measures the link.
    if (pid || line.length > MAX_LINE_CHARS || lines[at + 1]?.startsWith('\t')) return true;
    return !(READ_PROCESS.test(line) || open.some((login) => isOwnRow(line, login)));
  });
  const count = lines.length - kept.length;
  if (count === 0) return output;
  return `${kept.join('\n').replace(/[^\n]$/, '$&\n')}[Lines left out because Medic's own reads caused them: ${count}]\n`;
}

function isOwnSshEntry(message: string, login: OwnLogin | undefined): boolean {
  if (!login) return false;
  const [, address, port] = SSH_ENDPOINT.exec(message) ?? [];
  const [session, user = login.user] = SSH_SESSION.exec(message) ?? [];
  return session ? user === login.user : address === login.address && port === login.port;
}

/** Checks for the connection's own row in a table of processes or sockets. */
function isOwnRow(line: string, { user, address, port, pids }: OwnLogin): boolean {
  const words = line.trim().split(/\s+/);
  if (WAITING_SHELL.test(line)) return words[0] === user;
  if (line.endsWith(`: ${user} [priv]`) || line.endsWith(`: ${user}@notty`))
    return words.slice(0, 2).some((word) => pids.includes(word));
  return line.includes('ESTAB') && (words.includes(`${address}:${port}`) || words.includes(`[${address}]:${port}`));
}
