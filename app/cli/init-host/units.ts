import { get, type IncomingMessage } from 'node:http';
import { probeTls } from '../../../src/checks/sources/probes.js';
import { probePort } from '../../../src/host/probe-port.js';
import { formatAddress } from '../../../src/subject/address.js';
import { TYPED_PROGRAMS } from '../../../subjects/shared/host-programs.js';
import type { InspectedHost } from './connect.js';
import { findPack, hasPageSource } from './pack.js';
import type { SurveyedUnit } from './survey.js';

const PROBE_TIMEOUT_MS = 2_000;
const HTTPS_PORTS = [443, 8443];

/** The host's own plumbing, and Medic. The ports of a container engine belong to its containers. */
const SYSTEM_UNITS =
  /^(sshd?|systemd-.*|user|dbus(-broker)?|crond?|(.*-)?getty|polkit|r?syslog|rpcbind|rpc-statd|docker|containerd|snapd|medic(-worker)?)(@.*)?$/;
/** More plumbing, which listens only on UDP ports or Unix sockets. */
const LOCAL_SYSTEM_UNITS =
  /^(chronyd?|(open)?ntp(d|sec)?|networking|ifup|dhcpcd|dhclient|NetworkManager|wpa_supplicant|avahi-daemon|acpid|irqbalance|uuidd|iscsi(d|uio)|multipathd|pcscd|nscd|nslcd|sssd.*|gssproxy|tuned|mcelog|syslog-ng|libstoragemgmt|podman|lxd|snap\.lxd\..*|libvirtd|virt[a-z]+d|cloud-init.*|google-.*)(@.*)?$/;
const MONITORING =
  /^(prometheus.*|alertmanager|grafana-agent|alloy|promtail|telegraf|collectd|netdata|cadvisor|vmagent|vector|otelcol.*|(datadog|zabbix|elastic|td|pmm|amazon-cloudwatch|amazon-ssm|check[-_]mk)-agent.*|newrelic-infra|(file|metric|audit|packet)beat|fluent(d|-bit)|(nagios-)?nrpe.*|munin-node|snmpd|monit)(@.*)?$/;
const EXPORTER = /[-_]exporter([-@].*)?$/;
/** Packaged programs that run an application, often on a Unix socket, whose owner only root can see. */
const APPLICATION_SERVERS = /^(php.*-fpm|uwsgi|gunicorn|celery|sidekiq|supervisor)/;
/** MySQL blocks an address that keeps connecting without logging in. */
const NEVER_PROBED = /^(mysqld|mariadbd)$/;
const NOT_HTTP = /^(memcached|postgres|pgbouncer|mongo[ds]|master|exim4?|named|dnsmasq|slapd|mosquitto)$/;

type UnitKind =
  | 'service'
  | 'system services'
  | 'monitoring'
  | 'jobs that a timer starts'
  | 'packaged units without a port';

export function classifyUnit({ unit: name, sockets, isCustom, isJob, hasOtherSocket }: SurveyedUnit): UnitKind {
  const unit = name.replace(/\.socket$/, '');
  if (SYSTEM_UNITS.test(unit)) return 'system services';
  // Without a port, it exports something other than metrics.
  if (MONITORING.test(unit) || (EXPORTER.test(unit) && sockets.length > 0)) return 'monitoring';
  const listens = sockets.length > 0 || (hasOtherSocket && !LOCAL_SYSTEM_UNITS.test(unit));
  if (isJob && !listens) return 'jobs that a timer starts';
  const isWanted = listens || isCustom || APPLICATION_SERVERS.test(unit) || findPack(unit);
  return isWanted ? 'service' : 'packaged units without a port';
}

/**
 * Finds the service that a unit only helps, as epmd helps RabbitMQ. Only ties that packages declare count, because a
 * team's own unit also wants the databases that it uses.
 */
export function findHelped(helper: SurveyedUnit, units: readonly SurveyedUnit[]): string | undefined {
  const isPackaged = (one: SurveyedUnit) => !one.isCustom && classifyUnit(one) === 'service';
  const isKnown = findPack(helper.unit) || TYPED_PROGRAMS.some(({ program }) => program.test(helper.program));
  const [helped, another] = units.filter(({ unit }) => helper.serves.includes(unit));
  if (isKnown || !helped || another || helped.serves.length > 0) return undefined;
  return isPackaged(helper) && isPackaged(helped) ? helped.unit : undefined;
}

export const findToolName = ({ unit }: SurveyedUnit): string | undefined =>
  /^(?:prometheus-)?(prometheus|alertmanager)(-\d+)?$/.exec(unit)?.[1];

interface Endpoint {
  readonly address: string;
  readonly port: number;
}

export interface ProbedUnit extends SurveyedUnit {
  readonly host: InspectedHost;
  /** The pack's port, or else the lowest one, that accepts connections from this machine. */
  readonly open: Endpoint | null;
  /** The status of `GET /`, if the unit was asked and answered. */
  readonly httpStatus?: number;
  /** Another port on which a web server completes a TLS handshake. */
  readonly tlsPort?: number;
}

/** A remote host is contacted only at the address that the user gave, because its others may mean something else here. */
export async function probeUnit(unit: SurveyedUnit, host: InspectedHost): Promise<ProbedUnit> {
  const pack = findPack(unit.unit);
  const closed = { ...unit, host, open: null };
  if (pack ? !pack.defaults.port : NEVER_PROBED.test(unit.program)) return closed;
  const isLocal = host.entry.transport === 'local';
  const rank = ({ port }: Endpoint) => Number(port !== Number(pack?.defaults.port));
  const candidates = unit.sockets
    .filter(({ address }) => isLocal || !/^(127\.|::1$)/.test(address ?? ''))
    .map(({ address, port }) => ({ address: (isLocal && address) || host.entry.address, port }))
    .sort((a, b) => rank(a) - rank(b));
  // A connection would start the unit.
  if (unit.isIdle) return { ...closed, open: host.entry.ssh?.jump ? null : (candidates[0] ?? null) };
  const known = [NOT_HTTP, ...TYPED_PROGRAMS.flatMap(({ program, members }) => [program, members])];
  const isKnown = pack || known.some((pattern) => pattern?.test(unit.program));
  for (const open of candidates.slice(0, 8)) {
    const { kind } = await probePort({ host: open.address, port: open.port }, { timeoutMs: PROBE_TIMEOUT_MS });
    if (kind !== 'open') continue;
    const others = candidates.filter(({ port }) => port !== open.port);
    const isAsked = !isKnown || (others.length > 0 && hasPageSource(pack));
    const page = isAsked ? await fetchPage(open) : undefined;
    const tlsPort = page && (await findTlsPort(others, page));
    return { ...closed, open, httpStatus: isKnown ? undefined : page?.statusCode, tlsPort };
  }
  return closed;
}

/** A server logs a handshake on a plain port as an error, so only a redirect's target and the usual ports get one. */
async function findTlsPort(endpoints: readonly Endpoint[], { headers }: IncomingMessage): Promise<number | undefined> {
  const { location = '' } = headers;
  const redirected = /^https:/i.test(location) && URL.canParse(location) ? [Number(new URL(location).port || 443)] : [];
  const [likely] = [...redirected, ...HTTPS_PORTS].flatMap((wanted) => endpoints.filter(({ port }) => port === wanted));
  if (!likely) return undefined;
  const address = formatAddress({ host: likely.address, port: String(likely.port) });
  const { kind } = await probeTls(address, { timeoutMs: PROBE_TIMEOUT_MS, nowMs: Date.now() });
  return kind === 'response' ? likely.port : undefined;
}

const fetchPage = ({ address, port }: Endpoint): Promise<IncomingMessage | undefined> =>
  new Promise((resolve) => {
    get({ host: address, port, agent: false, signal: AbortSignal.timeout(3 * PROBE_TIMEOUT_MS) }, (response) => {
      resolve(response);
      response.destroy();
    })
      .on('error', () => resolve(undefined))
      .on('close', () => resolve(undefined));
  });
