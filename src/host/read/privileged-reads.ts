/*
 * The only commands that a query can run outside its confinement, with the login's own rights or through `sudo`. The
 * host matches each argument vector against this list at run time, so the list does not depend on the policy's parser.
 *
 * A form is a POSIX extended regular expression for a program's arguments, each preceded by one space. A space inside
 * an argument is encoded, so it never matches a separator. Long options and subcommands must be spelled out.
 */

const WORD = '[^ ]+';
const OPERAND = '[^ -][^ ]*';
const NAME = '[A-Za-z0-9_][A-Za-z0-9_.:@-]*';
const DEVICE = '/dev/[A-Za-z0-9_/-]+';

/** Matches one argument that is one of `choices`. */
const one = (...choices: readonly string[]): string => ` (${choices.join('|')})`;

/** Matches any number of arguments, each of which is one of `choices`. */
const any = (...choices: readonly string[]): string => `(${one(...choices)})*`;

/** Matches the long options in a space-separated list, with or without `=VALUE`. */
const longs = (names: string): string => `--(${names.trim().split(/\s+/).join('|')})(=[^ ]*)?`;

/** Matches combined short options. The last one may be one of `valued`, with its value attached. */
const shorts = (flags: string, valued?: string): string =>
  valued === undefined ? `-[${flags}]+` : `-[${flags}]+|-[${flags}]*[${valued}][^ ]*`;

/** Programs that have no option to change anything or to start another program. */
const VIEWERS = 'df du findmnt id ipcs ls lslocks lsns namei netstat pidof ps pstree pwdx readlink realpath stat';

const SYSTEMCTL_OPTION = [
  shorts('lqar'),
  `-[ntop] ?${WORD}`,
  '--(no-pager|all|full|failed|plain|no-legend|value|quiet|user|system|reverse)',
  `--(lines|type|state|output|property)[= ]${WORD}`,
].join('|');

const SYSTEMCTL_VERB =
  'status|show|cat|get-default|is-(active|enabled|failed|system-running)|list-(units|unit-files|timers|sockets|jobs|dependencies)';

const JOURNALCTL_OPTIONS = longs(`no-pager utc quiet reverse dmesg no-hostname list-boots disk-usage catalog pager-end
  all no-full system user header merge boot since until unit lines output priority grep identifier facility
  case-sensitive output-fields user-unit directory file`);

const ENGINE_READ =
  one(
    'ps|pods|images|version|info|inspect|logs|top|port|diff|stats|events|system df',
    '(container|image|volume|network) (ls|inspect)|container logs',
    '(compose|stack) (ps|ls|images|top|version|logs)',
  ) +
  any(
    OPERAND,
    '-[0-9]+',
    shorts('aqlst', 'fno'),
    longs(`all quiet no-trunc latest size digests filter format output name state label last type timestamps details
      tail since until no-stream services status no-color no-log-prefix`),
  );

const ENGINE_EXEC = ` exec${one(NAME)}${one(...`${VIEWERS} cat grep head tail wc free uptime`.split(' '))}${any(WORD)}`;

const FIND_TEST = `-(xdev|mount|depth|daystart|(max|min)depth|i?(name|path|regex|lname|wholename)|regextype|x?type|size|empty|perm|user|group|uid|gid|nouser|nogroup|links|inum|samefile|fstype|[acm](min|time)|[ac]?newer([acm][acmt])?|readable|writable|executable|prune|quit|print[0f]?|ls|not|and|or|[aoHLP]|[0-9][0-9a-zA-Z]*)`;

/** Each key is a space-separated list of programs. */
const FORMS: Readonly<Record<string, string>> = {
  // Inside the confinement, these would miss other users' processes, or show its own mounts and user IDs.
  [`${VIEWERS} whoami which`]: any(WORD),
  find: any(OPERAND, FIND_TEST),
  mount: any('-l', `-t ${OPERAND}`),
  pgrep: any(OPERAND, shorts('aflnovxcw', 'PuUdgst')),
  top: any(OPERAND, shorts('bHciS1', 'ndpouwEe')),
  pmap: any('[0-9]+', shorts('xXdq')),
  kill: ` -0${any('[1-9][0-9]*')}`,
  crontab: ' -l',

  // The owners of sockets and open files
  ss: any(OPERAND, shorts('aeHilmnoprstuwxz460OMSZb'), '--(summary|listening|tcp|numeric|processes)'),
  lsof: any('[^ +-][^ ]*', '[+]L1', shorts('nPltUabRwVN', 'ipucd'), '-s[A-Za-z]+:[A-Za-z_,^]+'),
  fuser: any(OPERAND, shorts('amuv46n')),

  // Firewalls, and probes that need raw or Unix sockets
  'iptables ip6tables': any(NAME, shorts('LSnvxw'), '-t', '--line-numbers'),
  'iptables-save ip6tables-save': any('-c', `-t ${NAME}`),
  nft: `${any(shorts('anjs'))} list${one('ruleset|tables?|chains?|sets|counters')}${any(NAME)}`,
  ping: any(OPERAND, shorts('nqDv46', 'cWwisItM')),
  'mtr traceroute': any(OPERAND, shorts('rnwbz46TIU', 'ciPmqp'), '--(report|no-dns|report-wide)'),
  pg_isready: any(OPERAND, shorts('q', 'hptUd'), longs('quiet host port timeout username dbname')),
  pg_lsclusters: any(NAME, shorts('hjs'), '--(no-header|json|start-conf)'),

  // Service managers, container engines and logs
  systemctl: `${any(SYSTEMCTL_OPTION)}(${one(SYSTEMCTL_VERB)}${any(SYSTEMCTL_OPTION, OPERAND)})?`,
  'hostnamectl timedatectl loginctl systemd-analyze': `${any('--no-pager')}(${one(
    'status|show|timesync-status|show-timesync|list-(sessions|users|seats)|time|blame',
    `critical-chain${any(NAME)}`,
  )})?${any('--no-pager')}`,
  journalctl: any(OPERAND, '-[0-9]+[a-z]*', shorts('abekqrxm', 'bunptoSUgcD'), JOURNALCTL_OPTIONS),
  dmesg: any(
    OPERAND,
    shorts('HkPTtxLue', 'lf'),
    longs('nopager ctime human kernel decode reltime color level facility since until time-format'),
  ),
  'docker podman nerdctl crictl': `${ENGINE_READ}|${ENGINE_EXEC}`,

  // Disks
  smartctl: `${any(shorts('aHixAc'), '--(all|health|info|xall)', '-d [a-z]+(,[0-9]+)?', '-l [a-z]+')}${one(DEVICE)}`,
  nvme: `${one('list|smart-log|error-log|id-ctrl')}${any(DEVICE, '(-o |--output-format[= ])[a-z]+')}`,
  'lvs vgs pvs': any(OPERAND, shorts('av', 'o'), longs('noheadings options units')),
  blkid: any(DEVICE),
  tune2fs: ` -l${one(DEVICE)}`,
  xfs_info: one(OPERAND),
};

/** Files are read inside the confinement, unless the query asks for `sudo` or the file describes a process. */
function buildFilePrinterPattern(before: string): string {
  return `^(sudo${before} /${WORD}|login${before} /proc/[0-9]+/${WORD})$`;
}

interface PrivilegedRead {
  readonly programs: readonly string[];
  /** Matches the word `sudo` if the query used it or `login` if not, followed by the arguments. */
  readonly pattern: string;
}

export const PRIVILEGED_READS: readonly PrivilegedRead[] = [
  ...Object.entries(FORMS).map(([programs, form]) => ({
    programs: programs.split(' '),
    pattern: `^(sudo|login)(${form})$`,
  })),
  // These need a file, because an unconfined command has no standard input. The first operand of grep is not a file.
  { programs: ['cat', 'head', 'tail', 'wc'], pattern: buildFilePrinterPattern(any(WORD)) },
  { programs: ['grep'], pattern: buildFilePrinterPattern(any(WORD) + one(OPERAND) + any(WORD)) },
];
