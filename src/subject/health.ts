import type { Target } from '../domain/ids.js';
import type { Gauge, Impact, NodeStatus, Statement, Tone } from '../domain/monitor/health.js';
import type { CheckResult, NodeKind } from '../domain/monitor/violation.js';
import { toSentence } from '../domain/render/format-values.js';
import type { Contribution } from './contribution.js';
import type { HealthCheck } from './health-check.js';
import { type Outage, requireAny, toGauge } from './health-report.js';
import type { Members } from './members.js';
import { assessNodes } from './node-health.js';
import { assessQuorum, type QuorumEvidence } from './quorum-impact.js';
import type { Sources } from './sources.js';

type Service<P> = Members<P> &
  Sources<P> & { readonly contributions: readonly Contribution<P>[]; readonly checks: readonly HealthCheck<P>[] };

/** One reading of a service, at any level of detail, with the results of the checks that open tickets. */
export interface Sample<P> {
  readonly service: Service<P>;
  readonly state: P;
  readonly results: readonly CheckResult[];
}

export const listNodeStatuses = <P>(sample: Sample<P>): readonly NodeStatus[] =>
  inspect(sample).nodes.map(({ name, role, tone, label }) => ({ name, role, tone, label }));

export function assessImpact<P>(sample: Sample<P>): Impact {
  const seen = inspect(sample);
  return { clients: assessClients(sample, assessOutage(seen)), quorum: assessQuorum(seen) };
}

/** The one test of whether a service is down, for the severity, the impact and the closing of tickets. */
export const findOutage = <P>(service: Service<P>, state: P): Outage | null =>
  assessOutage(inspect({ service, state, results: [] }));

function assessOutage<P>({ state, reports, nodes }: QuorumEvidence<P>): Outage | null {
  return (
    requireAny(
      nodes.filter(({ isMember }) => isMember),
      'node',
    ) ??
    reports.flatMap((report) => report.findOutage?.(state, nodes) ?? [])[0] ??
    null
  );
}

/** Lists the nodes and pods that exist. */
export function listNodeKinds<P>(service: Service<P>, state: P): ReadonlyMap<Target, NodeKind> {
  const { reports, nodes } = inspect({ service, state, results: [] });
  const permanent = reports.flatMap(({ permanentRoles = [] }) => permanentRoles);
  return new Map(nodes.map(({ name, role }) => [name, permanent.includes(role) ? 'permanent' : 'replaceable']));
}

export const listDownNodes = <P>(service: Service<P>, state: P): readonly Target[] =>
  inspect({ service, state, results: [] }).nodes.flatMap(({ name, condition }) =>
    condition === 'down' || condition === 'failing' ? name : [],
  );

/** The most important first. Runs for every sample of every service, so it has to be cheap. */
export function listGauges<P>(sample: Sample<P>): readonly Gauge[] {
  const { state, reports, nodes } = inspect(sample);
  const known = nodes.filter(({ condition }) => condition !== 'unknown');
  const up = known.length > 0 ? known.filter(({ condition }) => condition === 'up').length : null;
  return [
    ...reports.flatMap((report) => report.listClientGauges?.(state) ?? []),
    // The title identifies the series, so it must not depend on the sample.
    ...toGauge({ title: 'Total nodes up', unit: '', checks: 'any' }, up),
    ...reports.flatMap((report) => report.listGauges?.(state) ?? []),
  ];
}

/** The later contribution has the first say, so a team's own checks come before the built-in ones. */
const listReports = <P>({ contributions }: Service<P>) => contributions.flatMap(({ health }) => health ?? []).reverse();

function inspect<P>({ service, state, results }: Sample<P>) {
  const reports = listReports(service);
  const quorum = service.quorum(state);
  const nodes = assessNodes({ state, reports, results, nodes: service.nodes?.(state), members: quorum.members });
  return { state, reports, quorum, nodes };
}

const WORST_FIRST: readonly Tone[] = ['bad', 'warning', 'ok', 'unknown'];

function assessClients<P>({ service, state, results }: Sample<P>, outage: Outage | null): Statement {
  const [worst] = listReports(service)
    .flatMap((report) => report.assessClients?.(state, results) ?? [])
    .sort((a, b) => WORST_FIRST.indexOf(a.tone) - WORST_FIRST.indexOf(b.tone));
  const isMeasuredFine = worst?.tone === 'ok' && !outage?.isCertain;
  if (outage && worst?.tone !== 'bad' && !isMeasuredFine) return describeOutage(outage);
  const critical = results
    .flatMap(({ broken }) => broken)
    .find(({ severity, risk }) => severity === 'critical' && !risk);
  // Without the reason, a reader would doubt either the impact or the severity.
  if (worst?.tone === 'ok' && critical) return { tone: 'warning', text: `${worst.text} But ${critical.message}.` };
  return worst ?? { tone: 'unknown', text: toSentence(service.clients?.(state) || NOT_MEASURED) };
}

const describeOutage = ({ reason, isCertain, isWritesOnly }: Outage): Statement => ({
  tone: 'bad',
  text: `${isWritesOnly ? 'Writes' : 'Requests'} ${isCertain ? 'cannot be served' : 'may be failing'}: ${reason}.`,
});

const NOT_MEASURED = 'the effect on clients is not measured';
