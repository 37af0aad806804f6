import { type CommandClassifier, READ } from '../classifier.js';
import { isLiteral } from '../shell/words.js';
import { any, DEVICE, encodeArguments, NAME, one, shorts } from './forms.js';

/**
 * Each key is a space-separated list of programs. Its value is an example of their arguments, which a refusal suggests,
 * and the form with which they only report their state. No form names another host, repeats, or prints a stored secret.
 */
type StatusTools = Readonly<Record<string, readonly [example: string, form: string]>>;

const NAMES = any(NAME);
const PATH = '/[A-Za-z0-9_./@+-]*';
const LOCAL_URL = 'https?://(localhost|127[.]0[.]0[.]1)(:[0-9]+)?/?';
const optional = (...choices: readonly string[]): string => `(${one(...choices)})?`;

/** Matches one of the subcommands, with any of the options before and after it. Names may follow it. */
const subcommands = (names: string, ...options: readonly string[]): string =>
  options.length > 0 ? any(...options) + one(names) + any(NAME, ...options) : one(names) + NAMES;

const RABBITMQ_OPTIONS = [
  '-[qs]',
  `(-p|--vhost) (/|${NAME})`,
  '--(quiet|silent|no-table-headers)',
  '--formatter[= ][a-z_]+',
];

/**
 * These need root or a server's socket, so a host runs them outside the sandbox. The form is then all that keeps them
 * from changing something. Add a subcommand only if no word that may follow it can make it a change.
 */
export const PRIVILEGED_STATUS_TOOLS: StatusTools = {
  // Process supervisors
  'service rc-service': ['nginx status', `${one(NAME)} status| --status-all`],
  sv: ['status nginx', ` status${any(NAME, PATH)}`],
  supervisorctl: ['status', subcommands('status|avail|pid|version|tail( -[0-9]{1,6})?')],
  'initctl monit': ['status', subcommands('status|summary|list')],
  'gitlab-ctl': ['status', subcommands('status|service-list')],
  'systemd-cgtop': ['-b -n 1', ` -b -n ?[1-3]${any(shorts('mcit'))}`],
  snap: ['services', subcommands('list|services|changes|version')],

  // Networks and firewalls
  resolvectl: ['status', ` status${NAMES}| statistics| dns| domain`],
  networkctl: ['status', subcommands('list|status', '--no-pager', '-a')],
  nmcli: [
    'device status',
    one('general( status)?', `(d|dev|device)( status| show( ${NAME})?)?`, '(c|con|connection)( show( --active)?)?'),
  ],
  ufw: ['status verbose', ` status${optional('verbose|numbered')}`],
  'firewall-cmd': [
    '--list-all',
    `(${one('--(state|permanent)', '--list-(all|all-zones|ports|services|rich-rules)', '--get-(active-zones|default-zone|zones)', `--zone=${NAME}`)})+`,
  ],
  'fail2ban-client': ['status', subcommands('status|ping|banned|version')],
  ipset: ['list', ` (list|-L)${any(NAME, '-[nt]')}`],
  ipvsadm: ['-Ln', ` -[Ll][nc]*${any('-[nc]', '--(stats|rate)')}`],
  conntrack: ['-S', ` -[CS]| -L${any('-p [a-z]+', '-[sd] [0-9a-fA-F.:]+', '--[sd]port [0-9]+', '--state [A-Z_]+')}`],
  wg: ['show', optional(`show( ${NAME})?`)],
  ipsec: ['status', one('status|statusall')],
  birdc: ['show protocols', ` show${subcommands('status|protocols|route|interfaces')}`],
  'ovs-vsctl': ['show', one('show|list-br')],

  // Disks, file systems and hardware
  mdadm: ['--detail /dev/md0', one('-D|--detail|-E|--examine|-Q|--query') + any(DEVICE, '--scan')],
  zpool: ['status', one('status|list') + any('[A-Za-z][A-Za-z0-9_.-]*', shorts('vxHP'))],
  zfs: ['list', ` (list|get)${any('[A-Za-z][A-Za-z0-9_.,:/@-]*', shorts('rHptosS'))}`],
  btrfs: [
    'filesystem usage /',
    one('(filesystem|fi) (show|df|usage)|device (stats|usage)|(scrub|balance) status|subvolume list') + any(PATH),
  ],
  'lvdisplay vgdisplay pvdisplay': ['-v', any(NAME, DEVICE, shorts('vm'))],
  'fdisk sfdisk': ['-l', ` -l${any(DEVICE)}`],
  parted: ['-s -l', ` -s -l| -l`],
  dumpe2fs: ['-h /dev/sda1', ` -h${one(DEVICE)}`],
  losetup: ['-a', optional('-a|-l|--list')],
  dmsetup: ['status', subcommands('ls|status|info|deps')],
  multipath: ['-ll', ' -ll?'],
  iscsiadm: ['-m session', ' -m session( -P ?[0-2])?'],
  exportfs: ['-v', optional('-v|-s')],
  repquota: ['-a', any(shorts('asug'), PATH)],
  hdparm: ['-I /dev/sda', ` -[iI]${one(DEVICE)}`],
  dmidecode: ['-t memory', any(`(-t|-s|--type) ${NAME}`, '-q')],
  lshw: ['-short', any('-short', `-(C|c|class) ${NAME}`)],
  ipmitool: ['sel elist', one('sel( (list|elist|info))?|sensor( list)?|sdr( (list|elist))?|chassis status|mc info')],
  iotop: ['-b -o -n 1', `${any(shorts('boPaktq'))} -[boPaktq]*n ?[1-5]${any(shorts('boPaktq'))}`],
  hwclock: ['--show', optional('--show|-r')],
  'aa-status': ['', ''],
  auditctl: ['-s', ' -[sl]'],

  // Clusters and storage servers
  ceph: [
    'health detail',
    one(
      '-s|status|versions|quorum_status|(health|df)( detail)?|(mon|mds|mgr|pg|osd) stat|mon dump|fs (status|ls)|crash ls(-new)?',
      'osd (tree( down)?|df( tree)?|status|perf|blocked-by|pool (ls( detail)?|stats|autoscale-status))|pg dump_stuck( [a-z]+)?|orch (ps|ls|host ls)',
    ) + optional('(-f|--format) [a-z-]+'),
  ],
  rados: ['df', one('df|lspools')],
  gluster: [
    'volume status',
    one('peer status|pool list|volume list', `volume (status|info)( ${NAME})?`, `volume heal ${NAME} info`),
  ],
  drbdadm: ['status', subcommands('status|role|cstate|dstate')],
  'pcs crm': ['status', ` status${optional('--full|nodes|resources|corosync')}`],
  crm_mon: ['-1', ' -[Arf]*1[Arf]*'],
  'corosync-quorumtool corosync-cfgtool': ['-s', ' -s'],
  virsh: ['list --all', one('list( --all)?|nodeinfo|net-list|pool-list', `(dominfo|domstate|domblklist) ${NAME}`)],
  kubeadm: ['certs check-expiration', one('certs check-expiration|version')],

  // Databases, queues and other servers
  rabbitmqctl: [
    'list_queues name messages',
    subcommands(
      'status|cluster_status|ping|version|list_(queues|unresponsive_queues|connections|channels|consumers|exchanges|bindings|vhosts|policies|permissions|feature_flags)',
      ...RABBITMQ_OPTIONS,
    ),
  ],
  'rabbitmq-diagnostics': [
    'status',
    subcommands(
      'status|cluster_status|ping|alarms|listeners|memory_breakdown|server_version|check_(running|alarms|local_alarms|port_connectivity|virtual_hosts)',
      ...RABBITMQ_OPTIONS,
    ),
  ],
  'rabbitmq-plugins': ['list', ` list${any(shorts('eEvm'))}`],
  'vmq-admin': ['cluster show', one('(cluster|listener|metrics|plugin) show')],
  patronictl: [
    'list',
    optional(`(-c|--config-file) ${PATH}[.]ya?ml`) +
      one('list|topology|history') +
      any(NAME, '-e', '(-f|--format) [a-z]+'),
  ],
  pgbackrest: ['info', any(`--stanza[= ]${NAME}`) + one('info|version') + any(`--(stanza|output|set|repo)[= ]${NAME}`)],
  repmgr: ['cluster show', optional(`-f ${PATH}/repmgr[.]conf`) + one('cluster show|node status|service status')],
  barman: ['list-backups all', subcommands('status|list-(backup|server)s?|replication-status')],
  pg_ctlcluster: ['15 main status', ` [0-9.]+${one(NAME)} status`],
  pg_ctl: ['status -D /var/lib/pgsql/data', ` status( -D ${PATH})?| -D ${PATH} status`],
  'mysqladmin mariadb-admin': [
    'status',
    `${optional(`-u ?${NAME}`)}(${one('status|ping|version|extended-status|processlist')})+`,
  ],
  varnishadm: ['backend.list', one('status|ping|backend[.]list|vcl[.]list')],
  varnishstat: ['-1', ' -1'],
  'unbound-control': ['status', one('status|stats_noreset')],
  rndc: ['status', ' status'],
  postqueue: ['-p', ' -p'],
  mailq: ['', ''],
};

/** These run inside the sandbox. */
const CONFINED_STATUS_TOOLS: StatusTools = {
  ifconfig: ['-a', optional('-a|-s', NAME)],
  brctl: ['show', subcommands('show|showmacs|showstp')],
  nstat: ['-asz', ` -[az]*s[az]*${NAMES}`],
  nfsstat: ['-c', any(shorts('csmnrl34'))],
  showmount: ['-e', optional('-e|-a|-d') + optional('localhost')],
  mountpoint: ['/data', optional('-q') + one(PATH)],
  getfacl: ['/data', any(PATH, shorts('adnpe'))],
  getcap: ['/usr/bin/ping', any(PATH)],
  getent: ['passwd postgres', one('passwd|group|services|protocols') + one(NAME)],
  tar: ['-tf /var/backups/etc.tar', ` -?[vzjJ]*t[vzjJ]*f${one(PATH)}`],
  prlimit: ['--pid 1', ` (-p|--pid)[= ][0-9]+${any('--(nofile|nproc|memlock|as|core)')}`],
  chrt: ['-p 1', ' -p [0-9]+'],
  modinfo: ['nf_conntrack', NAMES],
  ldconfig: ['-p', ' -p'],
  'lsusb lsscsi getenforce sestatus runlevel rc-status systemd-detect-virt atq lastlog': ['', ''],
  chkconfig: ['--list', ` --list${NAMES}`],
  'nvidia-smi': ['-q', any('-[qL]', '-[id] [A-Z0-9,_]+', '--(query-gpu|query-compute-apps|format)=[a-z_.,]+')],
  cpupower: ['frequency-info', one('frequency-info|idle-info')],
  apt: ['list --installed', ` (list|policy|show)${any('[a-z0-9*][a-z0-9.+*-]*', '--(installed|upgradable)', '-a')}`],
  'apt-cache': ['policy nginx', subcommands('policy|show|madison|depends|rdepends')],
  'apt-mark': ['showhold', ' showhold'],
  'yum dnf': ['list installed', ` list (--)?installed${NAMES}| history( list| info [0-9]+)?`],
  'update-alternatives': ['--display java', one('--(display|list|query)') + one(NAME)],
  'java javac': ['-version', ' --?version'],
  'node npm python python3 ruby php perl gcc mysql mysqld mariadb mongod containerd runc kubelet systemctl curl': [
    '--version',
    ' --version',
  ],
  haproxy: ['-vv', ' -vv?'],
  'apachectl apache2ctl httpd': ['-S', ' -[vVSM]'],
  postconf: ['-n', ' -n'],
  pg_config: ['', any('--[a-z-]+')],
  jps: ['-l', any('-[lq]')],
  nodetool: [
    'status',
    subcommands(
      'status|info|ring|version|describecluster|gossipinfo|(tp|net|compaction|table|cf)stats|(proxy|table)histograms|compactionhistory|listsnapshots|status(binary|gossip|handoff)',
    ) + optional('-H'),
  ],
  'zkServer.sh': ['status', ' status'],
  consul: [
    'members',
    one('members( -(wan|detailed))?|info|version|operator raft list-peers|catalog (services|nodes|datacenters)'),
  ],
  vault: ['status', one('status|version|operator raft list-peers')],
  nomad: [
    'node status',
    subcommands('status|version|(node|job|deployment) status|server members|operator raft list-peers'),
  ],
  helm: [
    'list -A',
    subcommands(
      'list|ls|history|version',
      '-[aA]',
      '--(all|all-namespaces|failed|pending)',
      `(-n|--namespace) ${NAME}`,
    ),
  ],
  promtool: ['query instant http://localhost:9090 up', ` query (instant|labels) ${LOCAL_URL} [^ -][^ ]*`],
  amtool: [
    'alert query',
    `${any(`--alertmanager[.]url=${LOCAL_URL}`)} (alert|silence)( query( [A-Za-z_][^ ]*)*)?${any(`--alertmanager[.]url=${LOCAL_URL}`)}`,
  ],
};

export const STATUS_TOOLS = Object.entries({ ...PRIVILEGED_STATUS_TOOLS, ...CONFINED_STATUS_TOOLS }).flatMap(
  ([programs, [example, form]]) =>
    programs.split(' ').map((program) => ({ program, example: `${program} ${example}`.trim(), form })),
);

/** Keeps a form's alternatives from taking long to match. */
const MAX_ARGUMENTS = 16;

export const STATUS_TOOL_CLASSIFIERS: readonly CommandClassifier[] = STATUS_TOOLS.map(({ program, example, form }) => {
  const pattern = new RegExp(`^(${form})$`);
  return {
    program,
    classify({ words: [, ...args] }) {
      if (args.length > MAX_ARGUMENTS || !args.every(isLiteral)) return null;
      return pattern.test(encodeArguments(args.map(({ text }) => text))) ? READ : null;
    },
    explain: () => `Medic knows only some forms of ${program} to be reads, such as \`${example}\``,
  };
});
