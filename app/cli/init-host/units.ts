import { get } from 'node:http';
import { probePort } from '../../../src/host/probe-port.js';
import { TYPED_PROGRAMS } from '../../../subjects/shared/host-programs.js';
import type { InspectedHost } from './connect.js';
import { findPack } from './pack.js';
import type { SurveyedUnit } from './survey.js';

const PROBE_TIMEOUT_MS = 2_000;

/** The host's own plumbing, and Medic. The ports of a container engine belong to its containers. */
const SYSTEM_UNITS =
  /^(sshd?|systemd-.*|user|dbus(-broker)?|crond?|(.*-)?getty|polkit|r?syslog|rpcbind|rpc-statd|docker|containerd|snapd|medic(-worker)?)(@.*)?$/;
const MONITORING =
  /^(prometheus.*|alertmanager|grafana-agent|alloy|promtail|telegraf|collectd|netdata|cadvisor|vmagent|vector|otelcol.*|(datadog|zabbix|elastic|td|pmm|amazon-cloudwatch|amazon-ssm|check[-_]mk)-agent.*|newrelic-infra|(file|metric|audit|packet)beat|fluent(d|-bit)|(nagios-)?nrpe.*|munin-node|snmpd|monit)(@.*)?$/;
const EXPORTER = /[-_]exporter([-@].*)?$/;
/** Packaged programs that run an application, often without a TCP port. */
const APPLICATION_SERVERS = /^(php.*-fpm|uwsgi|gunicorn|celery|sidekiq|supervisor)/;
/** MySQL blocks an address that keeps connecting without logging in. */
const NEVER_PROBED = /^(mysqld|mariadbd)$/;
const NOT_HTTP = /^(memcached|postgres|pgbouncer|mongo[ds]|master|exim4?|named|dnsmasq|slapd|mosquitto)$/;

type UnitKind = 'service' | 'system services' | 'monitoring' | 'packaged units without a port';

export function classifyUnit({ unit: name, sockets, isCustom }: SurveyedUnit): UnitKind {
  const unit = name.replace(/\.socket$/, '');
  if (SYSTEM_UNITS.test(unit)) return 'system services';
  // Without a port, it exports something other than metrics.
  if (MONITORING.test(unit) || (EXPORTER.test(unit) && sockets.length > 0)) return 'monitoring';
  const isWanted = sockets.length > 0 || isCustom || APPLICATION_SERVERS.test(unit) || findPack(unit);
  return isWanted ? 'service' : 'packaged units without a port';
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
  for (const open of candidates.slice(0, 8))
    if ((await probePort({ host: open.address, port: open.port }, { timeoutMs: PROBE_TIMEOUT_MS })).kind === 'open')
      return { ...closed, open, httpStatus: isKnown ? undefined : await fetchStatus(open) };
  return closed;
}

const fetchStatus = ({ address, port }: Endpoint): Promise<number | undefined> =>
  new Promise((resolve) => {
    get({ host: address, port, agent: false, signal: AbortSignal.timeout(3 * PROBE_TIMEOUT_MS) }, (response) => {
      resolve(response.statusCode);
      response.destroy();
    })
      .on('error', () => resolve(undefined))
      .on('close', () => resolve(undefined));
  });
