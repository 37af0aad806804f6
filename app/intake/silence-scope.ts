import { buildLabelTest } from '../../src/checks/expression/label-selector.js';
import { HOST_LABELS } from '../../src/domain/dispatch/alert-labels.js';
import { type AlertEstate, SUBJECT_LABELS } from '../../src/domain/dispatch/resolve-alert.js';
import type { SilenceScope } from '../../src/domain/dispatch/silence.js';
import type { Severity } from '../../src/domain/monitor/violation.js';
import { formatAddress } from '../../src/subject/address.js';

export interface Matcher {
  readonly name: string;
  readonly value: string;
  readonly isEqual: boolean;
  /** Takes every spelling of the label's value. A negative matcher accepts only if it excludes none of them. */
  accepts(values: readonly (string | undefined)[]): boolean;
}

/** Throws if a pattern is not valid RE2. */
export function toMatcher({ isRegex, ...given }: Omit<Matcher, 'accepts'> & { readonly isRegex: boolean }): Matcher {
  const test = buildLabelTest(isRegex ? '=~' : '=', given.value);
  return { ...given, accepts: (values) => values.some((one) => one !== undefined && test(one)) === given.isEqual };
}

export interface SilencedNode {
  readonly name: string;
  readonly host?: string;
  readonly pod?: string;
  /** The names and addresses of its host. */
  readonly hostNames: readonly string[];
  /** Its own, with their ports. */
  readonly addresses: readonly (string | undefined)[];
  /** True if no other node is on its host, so that an exporter on any port there is taken to be about it. */
  readonly isAlone: boolean;
}

export interface SilencedService {
  readonly name: string;
  readonly environment?: string;
  readonly namespace?: string;
  readonly checks: readonly string[];
  listNodes(): Promise<readonly SilencedNode[] | null>;
}

const NODE_EXPORTER_PORT = '9100';
const NODE_LABELS = ['medic_target', 'instance', 'address', 'pod', ...HOST_LABELS];
const SEVERITY_LABELS: readonly (readonly [Severity, ...string[]])[] = [
  ['critical', 'page'],
  ['high', 'error'],
  ['medium', 'warning'],
];
/** A matcher that accepts this made-up value is not about particular values. */
const ANY_VALUE = '\u0001';

/**
 * Matches a silence against the labels that a service's checks would have if they were alerts.
 *
 * @param earlier - The answer if it depends on nodes, and they cannot be listed.
 */
export async function findSilenceScope(
  matchers: readonly Matcher[],
  service: SilencedService,
  findHost: AlertEstate['findHost'],
  earlier: SilenceScope | null = null,
): Promise<SilenceScope | null> {
  const on = (...labels: string[]) => matchers.filter(({ name }) => labels.includes(name));
  const accepts = (label: string, values: readonly string[]) => on(label).every((one) => one.accepts(values));
  const known = new Map([
    ...SUBJECT_LABELS.map((label): [string, string | undefined] => [label, service.name]),
    ['env', service.environment],
    ['environment', service.environment],
    ['namespace', service.namespace],
  ]);
  const isPlaced = on(...NODE_LABELS, ...SUBJECT_LABELS).some((one) => one.isEqual && !one.accepts([ANY_VALUE]));
  // Medic does not know the team's other labels, so `team!="db"` alone must not silence the database.
  const fitsService = (one: Matcher) => (one.isEqual || isPlaced) && one.accepts([known.get(one.name) ?? '']);
  const ofChecks = on(...NODE_LABELS, 'alertname', 'severity');
  if (!matchers.every((one) => ofChecks.includes(one) || fitsService(one))) return null;

  const checks = service.checks.filter((name) => accepts('alertname', [name]));
  const isAnyCheck = checks.length === service.checks.length && accepts('alertname', [ANY_VALUE]);
  const severities = SEVERITY_LABELS.filter((names) => accepts('severity', names)).map(([severity]) => severity);
  if (severities.length === 0 || (!isAnyCheck && checks.length === 0)) return null;
  const limits = { ...(!isAnyCheck && { checks }), ...(severities.length < SEVERITY_LABELS.length && { severities }) };
  const ofNodes = on(...NODE_LABELS);
  if (ofNodes.length === 0) return limits;

  const nodes = await service.listNodes();
  if (!nodes) return earlier;
  const covered = nodes.filter((node) => ofNodes.every((one) => one.accepts(listSpellings(node, one, findHost))));
  if (covered.length === 0) return null;
  if (covered.length === nodes.length) return limits;
  const isWhole = (host: string) => nodes.every((node) => node.host !== host || covered.includes(node));
  const targets = covered.flatMap(({ name, host }) => (host && isWhole(host) ? [name, host] : name));
  return { ...limits, targets: [...new Set(targets)] };
}

/** The team's domain and exporter ports are not configured, so they are taken from the matcher itself. */
function listSpellings(node: SilencedNode, { name, value }: Matcher, findHost: AlertEstate['findHost']) {
  if (name === 'pod') return [node.pod ?? ''];
  const text = value.replace(/\.[*+]|\\/g, '');
  const domains = text.match(/(\.[a-z][\w-]*)+/gi) ?? [];
  const names = node.hostNames.flatMap((host) => [
    host,
    ...domains.map((domain) => host + domain).filter((full) => findHost(full)?.names.includes(host)),
  ]);
  if (HOST_LABELS.includes(name)) return [node.name, ...names];
  const ports = ['', NODE_EXPORTER_PORT, ...((node.isAlone && text.match(/\d{2,5}/g)) || [])];
  return [node.name, ...node.addresses, ...names.flatMap((host) => ports.map((port) => formatAddress({ host, port })))];
}
