import type { Dependencies, FactKind } from '../../domain/drift/comparison.js';

/**
 * A class of errors from the kernel, systemd or a common library, and the kinds of host state (such as routes or
 * firewall rules) that can cause them.
 */
export interface ErrorClass {
  readonly name: string;
  readonly pattern: RegExp;
  readonly kinds: readonly FactKind[];
  /**
   * Matches the names of unit properties, limits, kernel parameters, variables and settings that can cause this class
   * of errors.
   */
  readonly settings?: RegExp;
  /** Set if systemd reports the error before it runs the program. */
  readonly isSetup?: true;
}

export const NETWORK_KINDS: readonly FactKind[] = [
  'route',
  'routing-rule',
  'address',
  'neighbour',
  'qdisc',
  'iptables',
  'nftables',
  'interface',
];

const ERROR_CLASSES: readonly ErrorClass[] = [
  {
    name: 'a permission error',
    pattern: /permission|not permitted|access.{0,8}denied|\bEACCES|\bEPERM|\/(EXEC|CHDIR)\b|\b126\b/i,
    kinds: ['owner', 'mode', 'attribute', 'account', 'mount'],
    settings:
      /^(User|Group|DynamicUser|UMask|Standard(Out|Err)|Private(Users|Devices)|Protect|Inaccessible|NoExec|Capability|Restrict|SystemCall(Filter|ErrorNumber))|unprivileged_port/,
  },
  {
    name: 'a missing or wrong file',
    pattern:
      /no such file|cannot find|not[ -](a directory|exist|found)|is a directory|file exists|symbolic links|\bE(NOENT|NOTDIR|ISDIR|EXIST|LOOP)\b|\/(EXEC|CHDIR)\b|\b127(?!\.)\b/i,
    kinds: ['entry', 'program', 'mount'],
    settings:
      /^(WorkingDirectory|RootDirectory|EnvironmentFile|ExecStart|Inaccessible|PrivateTmp|TemporaryFile|Bind\w*Paths|Standard(In|Out|Err))/,
  },
  {
    name: 'a broken executable',
    pattern: /exec format|cannot execute|shared (librar|object)|\bSIG(ILL|SEGV|BUS)\b|\/(EXEC|ILL|SEGV|BUS)\b/i,
    kinds: ['program'],
    settings: /^(LD_|PATH$|ExecStart)|\.so\b/,
  },
  {
    name: 'a read-only file system',
    pattern: /read-?only ?file ?system|\bEROFS/i,
    kinds: ['mount'],
    settings: /^(ReadOnly|ReadWrite|Protect|BindReadOnly|TemporaryFile|DynamicUser)/,
  },
  {
    name: 'a lack of disk space',
    pattern:
      /no space|disk.{0,12}full|(quota|space) exceeded|disk space|file too large|file size limit|\bE(NOSPC|DQUOT|FBIG)|XFSZ/i,
    kinds: ['space', 'mount'],
    settings: /fsize|^(\w+store\.)?capacity$|reserve.*space|quota.*bytes/i,
  },
  {
    name: 'a failure to listen',
    pattern: /address.{0,9} in use|\bEADDR|assign requested address|\bbind|\blisten/i,
    kinds: ['listener', 'address'],
    settings: /SocketBind|RestrictAddress|nonlocal_bind|unprivileged_port|PrivateNetwork/,
  },
  { name: 'a lock conflict', pattern: /\b(f?lock(ed|ing)?|another instance|already running)\b/i, kinds: ['lock'] },
  {
    name: 'a lack of file descriptors',
    pattern: /too many open files|file descriptor(s| limit)|\bE[MN]FILE/i,
    kinds: [],
    settings: /nofile|file-max|nr_open|open.files/i,
  },
  {
    // Repeated SIGKILLs also match, because with cgroup v1, systemd does not identify out-of-memory kills as such.
    name: 'a lack of memory',
    pattern:
      /\boom|out of memory|cannot allocate|allocation.{0,30}fail|fail.{0,8}(allocate|reserve|map)|bad_alloc|\bENOMEM|SIGKILL.*repeatedly/i,
    kinds: [],
    settings: /memory|^(limit)?(as|data)$|overcommit|max_map_count|^Slice$/i,
  },
  {
    name: 'a lack of threads',
    pattern: /temporarily unavailable|\bEAGAIN|(spawn|create|start).{0,16}thread|thread.?(create|spawn)|\bfork\b/i,
    kinds: [],
    settings: /TasksMax|nproc|stack|threads-max|pid_max|pids|^Slice$/i,
  },
  {
    name: 'a failure to switch user',
    pattern: /\/(USER|GROUP)\b|(user|group) credentials/i,
    kinds: ['account'],
    settings: /^(User|Group|SupplementaryGroups)$/,
  },
  {
    name: 'a time limit',
    pattern: /watchdog|result.{1,3}timeout|time limit|XCPU/i,
    kinds: [],
    settings: /^(Watchdog|Runtime(Max)?|TimeoutStart|Type$|(Limit)?CPU$)/i,
  },
  { name: 'a failure to load the program into memory', pattern: /SEGV/, kinds: [], settings: /^(limit)?as$/i },
  { name: 'a stack overflow', pattern: /stack overflow|overflowed its stack|SEGV/, kinds: [], settings: /stack/i },
  {
    name: 'a failure to set up systemd sandboxing',
    isSetup: true,
    pattern: /\/(NAMESPACE|CHROOT|NETWORK|\w+_DIRECTORY|CREDENTIALS)\b/,
    kinds: [],
    settings: /^[A-Z]\w*(Paths?|Directory|Directories|FileSystem|Image|Credential)$/,
  },
  {
    name: 'a failure to apply scheduling settings',
    isSetup: true,
    pattern: /\/(NICE|CPUAFFINITY|SETSCHEDULER|IOPRIO|NUMA_POLICY|OOM_ADJUST)\b/,
    kinds: [],
    settings: /^(Nice|CPUAffinity|(CPU|IO)Scheduling|NUMA|OOMScore)/,
  },
  {
    name: 'a failure to apply limits',
    isSetup: true,
    pattern: /\/LIMITS\b/,
    kinds: [],
    settings: /^(Default)?Limit|nr_open/,
  },
  {
    name: 'a failure to set capabilities',
    isSetup: true,
    pattern: /\/(CAPABILITIES|SECUREBITS)\b/,
    kinds: [],
    settings: /Capabilit|^SecureBits/,
  },
  { name: 'a forbidden system call', pattern: /\bSIGSYS|\/SYS\b/, kinds: [], settings: /^SystemCallFilter/ },
  {
    name: 'a failed pre-start check',
    pattern: /control process exited|unmet condition|assertion failed for|dependency failed/i,
    kinds: [],
    settings: /^(Exec(StartPre|StartPost|Condition)|Condition|Assert|Requi|BindsTo)/,
  },
  {
    name: 'a failure to load the systemd unit',
    pattern: /LoadState=(bad-setting|error)/,
    kinds: [],
    settings: /^(Exec[A-Z]|(Type|User|Group|WorkingDirectory|Restart)$)/,
  },
  { name: 'repeated kills', pattern: /SIG(KILL|TERM|INT|HUP).*repeatedly/, kinds: ['job'] },
  {
    name: 'a TLS error',
    pattern: /x509|\bcert|\btls\b|\bssl\b|handshake/i,
    kinds: ['certificate', 'clock'],
    settings: /tls|ssl|cert|^ca[-_]/i,
  },
  { name: 'a clock error', pattern: /\bclock\b|system time/i, kinds: ['clock'] },
  {
    name: 'slowness',
    pattern: /\bslow|throttl|latency|starved/i,
    kinds: ['qdisc'],
    settings: /^(CPUQuota|AllowedCPUs|MemoryHigh|IO\w+Max)/,
  },
  {
    name: 'a connection failure',
    pattern:
      /unreachable|no route|address family|\b(dis)?connect|timed? ?out|deadline|heartbeat|(not|to) respond|unavailable|\bE(NET|HOST|CONN|TIMEDOUT)/i,
    kinds: NETWORK_KINDS,
    settings: /^(IPAddress|PrivateNetwork|RestrictAddress|NetworkNamespace)|^net\.|(?<!no|no_grpc)_proxy$/i,
  },
];

export const classifyError = (message: string): readonly ErrorClass[] =>
  ERROR_CLASSES.filter(({ pattern }) => pattern.test(message));

const HOME_DIRECTORY = /^\/(home|root|run\/user)(\/|$)/;

/**
 * Finds a class of error, such as a lack of memory, that matches `error` and that the setting can cause on this node.
 * Omit `error` if the failure left no error message. All classes are then searched except systemd's setup errors, which
 * always leave a message.
 */
export function findCausedClass(
  setting: string,
  { startFiles, dataDirs, paths, workingDirectory }: Dependencies,
  error: { readonly classes: readonly ErrorClass[]; readonly paths: readonly string[] } = {
    classes: ERROR_CLASSES.filter(({ isSetup }) => !isSetup),
    paths: [],
  },
): ErrorClass | undefined {
  const used = [startFiles, dataDirs, paths, workingDirectory ?? [], error.paths];
  if (setting === 'ProtectHome' && !used.flat().some((path) => HOME_DIRECTORY.test(path))) return undefined;
  return error.classes.find(({ settings }) => settings?.test(setting));
}

/** Matches the unit properties and kernel parameters that cap a resource. */
export const RESOURCE_LIMIT = /^(Limit[A-Z]|Memory(Max|High|Limit|$)|TasksMax|(fs|kernel|vm)\.\S*(max|nr_open))/;
