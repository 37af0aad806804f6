/** A systemd service that is running, or that a socket starts. */
export interface SurveyedUnit {
  /** Without `.service`. It is the socket's name if each connection starts a service of its own. */
  readonly unit: string;
  /** Its unit file was written by an administrator, and not by a package. */
  readonly isCustom: boolean;
  /** It does not run until something connects. */
  readonly isIdle: boolean;
  /** The name of the process that listens, or else of the unit's main process. */
  readonly program: string;
  /** Lowest port first. */
  readonly sockets: readonly Socket[];
  /** It takes requests on a UDP port or a Unix socket, and is not part of the early boot. */
  readonly hasOtherSocket: boolean;
  /** A timer started it. */
  readonly isJob: boolean;
  /** The folders in which it was seen to keep data. It may have others. */
  readonly dataDirs: readonly string[];
  /** The services that want its socket, or that it is `PartOf`. */
  readonly serves: readonly string[];
}

export interface Socket {
  /** `null` for every address. */
  readonly address: string | null;
  readonly port: number;
}

export interface HostSurvey {
  readonly hostname: string;
  readonly isRoot: boolean;
  readonly units: readonly SurveyedUnit[];
  readonly failedUnits: readonly string[];
  /** Ports whose unit is unknown, because they belong to no service or the login user may not see their process. */
  readonly otherPorts: readonly number[];
}

const UNIT_LINE = /^unit (\w[\w.@-]{0,200})\.service (\d+) (\S+) ?(.*)$/gm;
const CUSTOM_FILE_LINE = /^file (?!snap\.)(\S+)\.service FragmentPath=\/(?!(?:usr\/)?lib\/|run\/|nix\/)/gm;
const DATA_LINE = /^data (\S+)\.service ((?:\/[\w.@+-]{1,200}){2,20})$/gm;
const SOCKET_LINE = /^LISTEN +\d+ +\d+ +\[?([\da-f.:*]+)\]?(?:%\S+?)?:(\d+) (.*)$/gm;
const OTHER_SOCKET_LINE = /^(?:udp|u_str|u_seq) .*$/gm;

/** Parses the output of survey.sh. */
export function parseSurvey(output: string): HostSurvey {
  const [, hostname = 'host', uid] = /^host (\S+) (\d+)$/m.exec(output) ?? [];
  const running = [...output.matchAll(UNIT_LINE)].map(([, unit = '', , owner, program = '']) => ({
    unit,
    owner,
    program,
  }));
  const custom = [...output.matchAll(CUSTOM_FILE_LINE)].map(([, unit]) => unit);
  const data = [...output.matchAll(DATA_LINE)];
  const ties = parseTies(output);
  const activated = mapActivatedPorts(output);
  const groups = new Map([...output.matchAll(/^process (\d+) (.*)$/gm)].map(([, pid, group]) => [pid, group]));
  const findHolders = (details: string) => {
    const holders = [...details.matchAll(/\("(.*?)",pid=(\d+)/g)].filter(([, , pid]) => pid !== '1');
    const paths = [...holders.map(([, , pid]) => groups.get(pid)), /\bcgroup:(\S+)/.exec(details)?.[1]];
    const names = paths.flatMap((path) => path?.split(/[/ ]/).reverse() ?? []);
    const byGroup = names.flatMap((name) => running.filter(({ unit }) => `${unit}.service` === name));
    return { holders, byGroup };
  };
  const sockets = [...output.matchAll(SOCKET_LINE)].map(([, address = '', port, details = '']) => {
    const { holders, byGroup } = findHolders(details);
    // Without root or cgroup v2, only the socket's user is visible. That is enough if the user runs a single unit.
    const user = holders.length === 0 ? /\buid:(\d+)/.exec(details)?.[1] : undefined;
    const byUser = running.filter(({ owner }) => owner === user);
    return {
      unit:
        (holders.length === 0 && !byGroup[0] && activated.get(Number(port))) ||
        (byGroup[0] ?? (byUser.length === 1 ? byUser[0] : undefined))?.unit,
      program: holders[0]?.[1],
      socket: {
        address: ['*', '0.0.0.0', '::'].includes(address) ? null : address.replace(/^::ffff:/, ''),
        port: Number(port),
      },
    };
  });
  sockets.sort((a, b) => a.socket.port - b.socket.port || rankAddress(a.socket) - rankAddress(b.socket));
  const otherServers = [
    ...[...output.matchAll(OTHER_SOCKET_LINE)].flatMap(([line]) => findHolders(line).byGroup[0]?.unit ?? []),
    ...listOtherActivated(output),
  ];
  const names = [...[...running, ...sockets].flatMap(({ unit }) => unit ?? []), ...otherServers];
  const units = [...new Set(names)].map((unit) => {
    const { isEarly = false, isJob = false } = ties.find((one) => one.unit === unit) ?? {};
    const own = sockets.filter((one) => one.unit === unit);
    const main = running.find((one) => one.unit === unit);
    const program = own[0]?.program ?? main?.program ?? '';
    return {
      unit,
      program,
      isCustom: custom.includes(unit),
      isIdle: !main,
      isJob,
      hasOtherSocket: otherServers.includes(unit) && !isEarly,
      sockets: own.map(({ socket }) => socket),
      dataDirs: data.flatMap(([, owner, folder = '']) => (owner === unit ? folder : [])),
      serves: listServed(unit, ties),
    };
  });
  const otherPorts = [...new Set(sockets.filter(({ unit }) => !unit).map(({ socket }) => socket.port))];
  const failedUnits = [...output.matchAll(/^failed \W*(\w[\w.@-]{0,200})\.service/gm)].map(([, unit = '']) => unit);
  return { hostname, failedUnits, isRoot: uid === '0', units, otherPorts };
}

interface Ties {
  readonly unit: string;
  readonly wants: readonly string[];
  readonly partOf: readonly string[];
  readonly isEarly: boolean;
  readonly isJob: boolean;
}

const parseTies = (output: string): Ties[] =>
  [...output.matchAll(/^ties (\S+)\.service (.*)$/gm)].map(([, unit = '', settings = '']) => {
    const list = (key: string) => new RegExp(`\\b${key}=([^;]*)`).exec(settings)?.[1]?.split(' ') ?? [];
    return {
      unit,
      wants: [...list('Requires'), ...list('Wants')],
      partOf: list('PartOf'),
      isEarly: list('DefaultDependencies').includes('no'),
      isJob: list('TriggeredBy').some((one) => one.endsWith('.timer')),
    };
  });

function listServed(unit: string, ties: readonly Ties[]): string[] {
  const partOf = ties.find((one) => one.unit === unit)?.partOf ?? [];
  return ties
    .filter((other) => other.wants.includes(`${unit}.socket`) || partOf.includes(`${other.unit}.service`))
    .flatMap((other) => (other.unit === unit ? [] : other.unit));
}

/** Such a port belongs to systemd itself, so `ss` does not name the service. */
function mapActivatedPorts(output: string): ReadonlyMap<number, string> {
  return new Map(
    [...output.matchAll(/^socket (\w[\w.@-]{0,200}\.socket) (.*)$/gm)].flatMap(([, socket = '', settings = '']) => {
      const service = /\bTriggers=(\w[\w.@-]{0,200})\.service/.exec(settings)?.[1];
      const unit = service && !settings.includes('Accept=yes') ? service : socket;
      const ports = settings.matchAll(/Listen=\S*:(\d+) \(Stream\)|ListenStream=\S*:(\d+)/g);
      return [...ports].map(([, port, older]) => [Number(port ?? older), unit] as const);
    }),
  );
}

/** Lists the services that a UDP port or a Unix socket starts. */
const listOtherActivated = (output: string): string[] =>
  [...output.matchAll(/^socket \S+ (.*)$/gm)]
    .flatMap(([, settings = '']) => (/Accept=yes|DefaultDependencies=no/.test(settings) ? [] : settings))
    .filter((settings) => /Listen=(\/\S+ \(Stream\)|\S*:\d+ \(Datagram\))|ListenStream=\//.test(settings))
    .flatMap((settings) => /\bTriggers=(\w[\w.@-]{0,200})\.service/.exec(settings)?.[1] ?? []);

const rankAddress = ({ address }: Socket): number => (address === null ? 0 : address.includes(':') ? 2 : 1);
