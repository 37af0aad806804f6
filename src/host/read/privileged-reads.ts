import { toHostForm } from '../../policy/commands/synopsis.js';
import type { CommandTable } from '../../policy/commands/table.js';
import { FILE_READERS } from '../../policy/readers/files.js';
import { any, EMPTY, longs, NAME, OPERAND, one, shorts, WORD } from '../../policy/readers/forms.js';
import { toOptionSpec } from '../../policy/readers/reader.js';

/*
 * The only commands to which a query's host gives privileges, besides the table's. The host matches each argument vector
 * against these lists at run time, so they do not depend on how the policy parsed the command line.
 */

/** Programs that have no option to change anything or to start another program. */
const VIEWERS = 'df findmnt id ipcs ls lslocks lsns namei netstat pidof ps pstree pwdx readlink realpath stat';

const SYSTEMCTL_OPTION = [
  shorts('lqar'),
  `-[ntop] ?${WORD}`,
  '--(no-pager|all|full|failed|plain|no-legend|value|quiet|user|system|reverse)',
  `--(lines|type|state|output|property)[= ]${WORD}`,
].join('|');

const SYSTEMCTL_VERB =
  'status|show|cat|get-default|is-(active|enabled|failed|system-running)|list-(units|unit-files|timers|sockets|jobs|dependencies)';

const JOURNALCTL_OPTIONS = longs(`no-pager utc quiet reverse dmesg no-hostname list-boots disk-usage catalog pager-end
  all full no-full no-tail system user header merge boot since until unit lines output priority grep identifier facility
  case-sensitive output-fields user-unit directory file`);

const ENGINE_OPTIONS = any(
  OPERAND,
  '-[0-9]+',
  shorts('aqlstv', 'fno'),
  longs(`all quiet no-trunc latest size digests filter format output name state label last type timestamps details
      tail since until no-stream services status no-color no-log-prefix`),
);

const COMPOSE_READ =
  any(`(-f|--file) ${OPERAND}[.]ya?ml`, `(-p|--project-name) ${NAME}`) + one('ps|ls|images|top|version|logs');

const ENGINE_READ =
  one(
    'ps|pods|images|version|info|inspect|logs|top|port|diff|stats|events|system df',
    '(container|image|volume|network) (ls|list|inspect)|container (logs|stats)|system info',
    'service (ls|ps|logs)|node (ls|ps)|stack (ps|ls|services)',
    `compose${COMPOSE_READ}`,
  ) + ENGINE_OPTIONS;

/** `exec` can also run any other form in this file. */
const ENGINE_EXEC = ` exec${one(NAME)}${one(...'cat grep head tail wc zcat free uptime'.split(' '))}${any(WORD)}`;

/** Each key is a space-separated list of programs. */
type Forms = Readonly<Record<string, string>>;

const FIND_TEST = `-(xdev|mount|depth|daystart|(max|min)depth|i?(name|path|regex|lname|wholename)|regextype|x?type|size|empty|perm|user|group|uid|gid|nouser|nogroup|links|inum|samefile|fstype|[acm](min|time)|[ac]?newer([acm][acmt])?|readable|writable|executable|prune|quit|print[0f]?|ls|not|and|or|[aoHLP]|[0-9][0-9a-zA-Z]*)`;

/** These run outside the sandbox, because they need its missing sockets, processes or capabilities. */
const OUTSIDE: Forms = {
  // Inside the confinement, these would miss other users' processes, or show its own mounts and user IDs.
  [`${VIEWERS} whoami which test`]: any(WORD),
  // `--files0-from` would print a file's content in error messages.
  du: any(OPERAND, '-[^ -][^ ]*', '--([^ f][^ ]*)?'),
  find: any(OPERAND, FIND_TEST, '-exec (ls|du|stat)( -[a-zA-Z]+)* [{][}] [;+]'),
  mount: any('-l', `-t ${OPERAND}`),
  pgrep: any(OPERAND, shorts('afilnovxcw', 'PuUdgst')),
  top: any(OPERAND, shorts('bHciS1', 'ndpouwEe')),
  pmap: any('[0-9]+', shorts('xXdq')),
  kill: ` -0${any('[1-9][0-9]*')}`,
  crontab: ` -l( -u ${NAME})?| -u ${NAME} -l`,

  // The owners of sockets and open files
  ss: any(
    OPERAND,
    shorts('aeHilmnoprstuwxz460OMSZb'),
    '--(summary|listening|tcp|udp|unix|all|numeric|processes|info|memory|extended|no-header)',
  ),
  lsof: any('[^ +-][^ ]*', '[+](L1|[dD])', shorts('nPltUabRwVN', 'ipucd'), '-s[A-Za-z]+:[A-Za-z_,^]+'),
  fuser: any(OPERAND, shorts('amuv46n')),

  // Firewalls, and probes that need raw or Unix sockets
  'iptables ip6tables iptables-legacy iptables-nft': any(
    NAME,
    shorts('LSnvxw'),
    '-t',
    '--(line-numbers|list|list-rules|numeric|verbose)',
  ),
  'iptables-save ip6tables-save': any('-c', `-t ${NAME}`),
  nft: `${any(shorts('anjs'))} list${one('ruleset|tables?|chains?|sets|counters')}${any(NAME)}`,
  ping: any(OPERAND, shorts('nqDv46', 'cWwisItM')),
  'mtr traceroute': any(OPERAND, shorts('rnwbz46TIU', 'ciPmqp'), '--(report|no-dns|report-wide)'),
  pg_isready: any(OPERAND, shorts('q', 'hptUd'), longs('quiet host port timeout username dbname')),

  // Service managers, container engines and logs
  systemctl: `${any(SYSTEMCTL_OPTION)}(${one(SYSTEMCTL_VERB)}${any(SYSTEMCTL_OPTION, OPERAND)})?`,
  'hostnamectl timedatectl loginctl systemd-analyze': `${any('--no-pager')}(${one(
    'status|show|timesync-status|show-timesync|list-(sessions|users|seats)|time|blame',
    `critical-chain${any(NAME)}`,
  )})?${any('--no-pager')}`,
  journalctl: any(OPERAND, '-[0-9]+[a-z]*', shorts('abeklqrxm', 'bunptoSUgcD'), JOURNALCTL_OPTIONS),
  'docker podman nerdctl crictl': `${ENGINE_READ}|${ENGINE_EXEC}`,
  'docker-compose': COMPOSE_READ + ENGINE_OPTIONS,
};

/** These also run outside, and use Medic's root shell even without `sudo`, because most hosts deny them otherwise. */
const ALWAYS_ROOT: Forms = {
  dmesg: any(
    OPERAND,
    shorts('HkPTtxLue', 'lf'),
    longs('nopager ctime human kernel decode reltime color level facility since until time-format'),
  ),
};

const EXCLUDE = `--(include|exclude|exclude-dir)[= ]${WORD}`;
const TLS_FILE = `--(cacert|cert|key)[= ]${OPERAND}`;
const ETCDCTL_OPTIONS = any(TLS_FILE, `(-w|--write-out|--endpoints)[= ]${OPERAND}`, '--cluster');

/** These run inside the sandbox, with the right to read any file. They print no file's text. */
const INSIDE: Forms = {
  // The names of the files in a folder, and of those that differ between two folders
  grep: ` -[sI]*lZ[rR]? -D skip${any(EXCLUDE)} -e ${EMPTY} --${any(WORD)}`,
  diff: ` -rq${any(shorts('NsiwbB'), `-x ${WORD}`)} -- ${WORD} ${WORD}`,
  'lsattr getfacl': any(OPERAND, shorts('adnpRe')),
  tree: any(OPERAND, shorts('adfhpsugDCFi', 'LPI')),
  file: any(OPERAND, shorts('biLk')),
  pg_controldata: any(OPERAND, '-D'),
  openssl: ` x509${any(
    `-(in|inform|ext|nameopt|checkend) ${OPERAND}`,
    '-(noout|text|dates|enddate|startdate|subject|issuer|serial|fingerprint|sha256|modulus|purpose)',
  )}`,
  // Clients that need a private key
  curl: any('https?://[^ ]+', shorts('sSfikI'), TLS_FILE, '(-m|--max-time|--connect-timeout) [0-9.]+'),
  etcdctl: ETCDCTL_OPTIONS + one('endpoint (status|health|hashkv)', '(member|alarm) list', 'version') + ETCDCTL_OPTIONS,
};

const VENUES = { outside: OUTSIDE, root: ALWAYS_ROOT, inside: INSIDE };

const BUILT_IN_READS = Object.entries(VENUES).flatMap(([venue, forms]) =>
  Object.entries(forms).map(([programs, form]) => ({
    programs: programs.split(' '),
    venue,
    pattern: `^(${form})$`,
    folder: '.',
    module: '',
  })),
);

/**
 * Returns where a host may run a program with privileges, and with which arguments. The table's programs start in `/`,
 * because some load a configuration from the current folder, and anyone can put one in `/tmp`.
 */
export function findPrivilegedRead(program: string, table: CommandTable) {
  const builtIn = BUILT_IN_READS.find(({ programs }) => programs.includes(program));
  if (builtIn) return builtIn;
  const known = table(program);
  const venue = known.some(({ entry }) => entry.needsRoot) ? 'root' : 'outside';
  const forms = known.flatMap(({ forms: { privilegedRead } }) => privilegedRead ?? []);
  if (forms.length === 0) return undefined;
  const module = known.find(({ entry }) => entry.needsModule)?.entry.needsModule ?? '';
  return { programs: [program], venue, pattern: `^(${forms.map(toHostForm).join('|')})$`, folder: '/', module };
}

/**
 * These print files, and open none but their operands, so the host can keep them from credential stores. They are all
 * that a read as root needs: any other filter, such as `awk`, is given what `cat` printed. `flag` matches a whole option,
 * and `valued` one whose value is the next argument.
 */
export const FILE_PRINTERS = [
  ...['cat', 'tac', 'head tail', 'wc', 'grep egrep fgrep', 'md5sum sha1sum sha256sum sha512sum cksum'],
  ...['gzip zcat', 'bzcat xzcat zstdcat'],
].map((names) => {
  const programs = names.split(' ');
  const { flags, valued, longs: switches, longValued, digits } = toOptionSpec(FILE_READERS[programs[0] ?? ''] ?? {});
  const letters = `[${flags}${digits ? '0-9' : ''}]`;
  const join = (...forms: readonly (string | false | undefined)[]) =>
    `^(${['--', ...forms.filter(Boolean)].join('|')})$`;
  const long = (options: readonly string[] = []) => options.length > 0 && `--(${options.join('|')})`;
  const longValue = long(longValued);
  return {
    programs,
    flag: join(
      flags && `-${letters}+`,
      valued && `-${letters}*[${valued}].+`,
      long(switches),
      longValue && `${longValue}=.*`,
    ),
    valued: join(valued && `-${letters}*[${valued}]`, longValue),
  };
});
