import type { Change, NetworkTable } from '../../domain/changes/change.js';
import { type ChangeSite, isPathChange, type SignalChange } from '../../domain/changes/prepared.js';
import type { SelfScope } from '../classifiers/self.js';
import { checkPathChange, type PathLimits } from './path-guard.js';
import { forbid, forbidSelf, isOwnUnit, type Refusal, reject } from './refusal.js';

/** Returns the reason why a change is always forbidden, judging by its type and fields. */
export function checkHostChange(change: Change, site: ChangeSite, limits: PathLimits): Refusal | null {
  if (limits.confinedTo && (change.kind === 'mount' || !(isPathChange(change) || site.unit?.member)))
    return forbidSelf("the lab runs on Medic's own machine, so only lab nodes and their files may be changed");
  if (isPathChange(change)) return checkMountOptions(change) ?? checkPathChange(change, site, limits);
  switch (change.kind) {
    case 'control-unit':
      if (change.recreate && (change.operation !== 'restart' || change.unit !== undefined))
        return reject('`recreate` needs the operation `restart`, and no `unit`');
      return checkUnit(change, site, limits.self);
    case 'signal-process':
      return checkSignal(change, site, limits.self);
    case 'network':
      return ENTRY_FORMATS[change.table].pattern.test(change.entry.trim())
        ? null
        : reject(`the entry must look like \`${ENTRY_FORMATS[change.table].example}\``);
    case 'set-interface':
      return /^\d+$/.test(change.value) === (change.setting === 'mtu')
        ? null
        : reject('the value must be a number for `mtu`, and `up` or `down` for `state`');
    case 'set-sysctl':
      return TUNABLE.test(change.name) && !NOT_TUNABLE.test(change.name)
        ? null
        : forbid(`${change.name} is not one of the kernel tuning parameters that Medic may change`);
    case 'set-process-limit':
      return RESOURCES.includes(change.resource) ? null : reject(`the resource must be one of ${RESOURCES.join(', ')}`);
    case 'set-container':
      if (!/docker|podman/.test(site.unit?.manager ?? '')) return reject('the node does not run in a container');
      if (change.property === 'NanoCpus' && change.value === '0')
        return reject('only a new container can have no CPU limit');
      return change.property.startsWith('Network.') || /^(0|[1-9]\d{0,14})$/.test(change.value)
        ? null
        : reject('the value must be a whole number');
    case 'set-memory-limit':
      return site.unit?.manager === 'docker' || site.unit?.manager === 'podman'
        ? null
        : reject('the node does not run in a container: change `MemoryMax` in its unit file instead');
    default:
      return null;
  }
}

const RESOURCES = ['as', 'core', 'cpu', 'data', 'fsize', 'locks', 'memlock', 'nofile', 'nproc', 'sigpending', 'stack'];

const TUNABLE = /^((net|vm|fs)\.|kernel\.(pid_max|threads-max|numa_balancing|sched_|shm|sem$|msg))/;
/** These sysctl parameters trigger an action, run a program or protect the host. */
const NOT_TUNABLE =
  /\.\.|drop_caches|compact_memory|stat_refresh|flush$|binfmt_misc|protected_|suid_dumpable|mmap_min_addr|_key$|secret/;

function checkMountOptions(change: Change): Refusal | null {
  if (change.kind !== 'mount') return null;
  if (change.operation !== 'remount') return change.options ? reject('only `remount` takes options') : null;
  return change.options?.split(',').every((option) => /^(rw|ro|(no)?exec|(size|nr_inodes)=\d+[kmg%]?)$/i.test(option))
    ? null
    : reject('`remount` needs options from this list: rw, ro, exec, noexec, size=N, nr_inodes=N');
}

const WORDS = String.raw`(?: +\w[\w./:%@-]*)`;
const NAME = String.raw`\w[\w.-]*`;
/**
 * Matches one allowed iptables argument. `--modprobe`, its abbreviations and `-M` are excluded, because they would run
 * a program.
 */
const IPTABLES_WORD = String.raw`!|-[sdpiomjgf]|--(?!mod?\b|modp|ta)[a-z][\w-]*|\w[\w./:,+-]*|--(?:comment|log-prefix) "[^"\\]*"`;

/** No format allows a second command, or an option that controls the tool instead of describing the entry. */
const ENTRY_FORMATS: Readonly<Record<NetworkTable, { readonly pattern: RegExp; readonly example: string }>> = {
  route: { pattern: /^[\w:][\w./:]*(?: +[\w:][\w./:@-]*)*$/, example: '10.0.2.0/24 via 10.0.1.1 dev eth0' },
  'routing-rule': { pattern: /^\d+:(?: +[\w:][\w./:-]*)+$/, example: '100: from all to 10.0.2.4 lookup 7' },
  address: { pattern: new RegExp(String.raw`^[\da-f.:]+/\d+ dev ${NAME}$`), example: '10.0.1.4/24 dev eth0' },
  neighbour: {
    pattern: new RegExp(String.raw`^[\da-f.:]+ dev ${NAME} lladdr [\da-f:]+$`),
    example: '10.0.1.5 dev eth0 lladdr 02:00:00:00:00:01',
  },
  qdisc: {
    pattern: new RegExp(`^dev ${NAME} root (?:tbf|netem|[pb]fifo)${WORDS}*$`),
    example: 'dev eth0 root tbf|netem|pfifo|bfifo OPTIONS',
  },
  iptables: {
    pattern: new RegExp(`^-t [a-z]+ (?:-P [A-Z]+ DROP|-A ${NAME}(?: (?:${IPTABLES_WORD}))+)$`),
    example: '-t filter -A INPUT -p tcp -m tcp --dport 22 -j ACCEPT',
  },
  nftables: {
    pattern: new RegExp(String.raw`^[a-z6]+ ${NAME} ${NAME} (?:[\w .,:/@{}!=<>&|*()-]|"[^"\\]*")+$`),
    example: 'inet filter input tcp dport 22 accept',
  },
  ipset: { pattern: /^\w[\w.:-]* [\w:][\w.:/,-]*$/, example: 'f2b-sshd 10.0.1.5' },
  'nft-set': {
    pattern: new RegExp(String.raw`^[a-z6]+ ${NAME} ${NAME} [\w:][\w.:/-]*(?: \. [\w:][\w.:/-]*)*$`),
    example: 'inet f2b-table addr-set-sshd 10.0.1.5',
  },
};

/** Units without which the host, its logins or its containers do not work. */
const ESSENTIAL_UNIT = /^(sshd?|dropbear|systemd|dbus|polkit|user|getty|init|rescue|emergency)([-@.]|$)/;
const CONTAINER_ENGINE = /^(docker|containerd|podman|crio|kubelet)\./;
/** Essential units that a plan may start, because starting them only makes a service available, such as SSH or DNS. */
const STARTABLE_UNIT = /^(sshd?|systemd-(networkd|resolved|timesyncd|journald))\./;

/** The host itself refuses a kernel thread, and checks that the process runs the program that the step names. */
function checkSignal({ pid, program, signal }: SignalChange, { process }: ChangeSite, self: SelfScope): Refusal | null {
  if (pid === 1 || /^(sshd|dropbear|systemd$|init$)/.test(program))
    return forbid(`the host and its logins depend on ${program} (PID ${pid})`);
  const unit = process?.member === null ? (process.unit ?? '') : '';
  if (self.programs.includes(program) || isOwnUnit(unit, self))
    return forbidSelf(`process ${pid} is one of Medic's own`);
  const isEssential = process?.role === 'service' && (ESSENTIAL_UNIT.test(unit) || CONTAINER_ENGINE.test(unit));
  return isEssential && signal !== 'CONT' ? forbid(`the host depends on ${unit}`) : null;
}

function checkUnit(
  { operation }: Extract<Change, { kind: 'control-unit' }>,
  { unit }: ChangeSite,
  self: SelfScope,
): Refusal | null {
  if (!unit) return reject('no systemd unit or container is known for the node: set `unit` in the step');
  const { name, member, manager } = unit;
  if (!manager.startsWith('systemd') && !/start|stop/.test(operation))
    return reject(`${name} is not a systemd unit, so it can only be started, stopped or restarted`);
  if (member !== null) return null;
  if (isOwnUnit(name, self)) return forbidSelf(`${name} is one of Medic's own units`);
  if (!/\.(service|socket|timer|path)$/.test(name))
    return forbid(`${name} is not a service, socket, timer or path unit: changes to other types cannot be undone`);
  const takesAway = operation === 'stop' || operation === 'disable' || operation === 'mask';
  const isRefused = CONTAINER_ENGINE.test(name)
    ? takesAway || operation === 'restart'
    : ESSENTIAL_UNIT.test(name) && (takesAway || !STARTABLE_UNIT.test(name));
  return isRefused ? forbid(`the host depends on ${name}`) : null;
}
