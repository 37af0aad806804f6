import type { Gauge, Impact, NodeStatus, Statement, Tone } from '../domain/monitor/health.js';
import type { CheckResult } from '../domain/monitor/violation.js';
import { toSentence } from '../domain/render/format-values.js';
import type { ServiceDefinition } from './definition.js';
import { toGauge } from './health-report.js';
import { assessNodes } from './node-health.js';
import { assessQuorum } from './quorum-impact.js';

/** One reading of a service, at any level of detail, with the results of the checks that open tickets. */
export interface Sample<P> {
  readonly service: ServiceDefinition<P>;
  readonly state: P;
  readonly results: readonly CheckResult[];
}

export const listNodeStatuses = <P>(sample: Sample<P>): readonly NodeStatus[] =>
  inspect(sample).nodes.map(({ name, role, tone, label }) => ({ name, role, tone, label }));

export const assessImpact = <P>(sample: Sample<P>): Impact => ({
  clients: assessClients(sample),
  quorum: assessQuorum(inspect(sample)),
});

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
const listReports = <P>({ contributions }: ServiceDefinition<P>) =>
  contributions.flatMap(({ health }) => health ?? []).reverse();

function inspect<P>({ service, state, results }: Sample<P>) {
  const reports = listReports(service);
  const quorum = service.quorum(state);
  const nodes = assessNodes({ state, reports, results, nodes: service.nodes?.(state), members: quorum.members });
  return { state, reports, quorum, nodes };
}

const WORST_FIRST: readonly Tone[] = ['bad', 'warning', 'ok', 'unknown'];

function assessClients<P>({ service, state, results }: Sample<P>): Statement {
  const [worst] = listReports(service)
    .flatMap((report) => report.assessClients?.(state, results) ?? [])
    .sort((a, b) => WORST_FIRST.indexOf(a.tone) - WORST_FIRST.indexOf(b.tone));
  const critical = results
    .flatMap(({ broken }) => broken)
    .find(({ severity, risk }) => severity === 'critical' && !risk);
  // Without the reason, a reader would doubt either the impact or the severity.
  if (worst?.tone === 'ok' && critical) return { tone: 'warning', text: `${worst.text} But ${critical.message}.` };
  return worst ?? { tone: 'unknown', text: toSentence(service.clients?.(state) || NOT_MEASURED) };
}

const NOT_MEASURED = 'the effect on clients is not measured';
