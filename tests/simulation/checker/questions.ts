import type { RunRecord } from '../record.js';
import { NODES, SERVICES, type ServiceName } from '../world/estate.js';
import { BOUNDS } from './bounds.js';
import { type Breach, findDeadline, listPeriods } from './facts.js';

export function* checkQuestions(record: RunRecord): Iterable<Breach> {
  const modelFails = listPeriods(record, (one) => one.kind === 'model' && one.mood === 'fails');
  for (const { fromS, toS, ticket, isAnswered, isPlanKept, hosts = [] } of record.questions) {
    const views = record.views.filter((view) => view.ticket === ticket && view.toS > fromS && view.fromS <= toS);
    const dueS = findDeadline(fromS, BOUNDS.answeredWithinS, record.downtimes);
    const hasModel = !modelFails.some((one) => one.fromS <= toS && one.toS >= fromS);
    if (dueS < Math.min(toS, record.endS) || (isAnswered === false && hasModel))
      yield { kind: 'unanswered', atS: fromS, text: `a question on ${ticket} got no answer in time` };
    if (isPlanKept === false && new Set(views.map(({ symptoms }) => String(symptoms))).size === 1)
      yield { kind: 'plan-lost', atS: toS, text: `the plan of ${ticket} could not be approved after a question` };
    const { environment } = SERVICES[views[0]!.service as ServiceName];
    const seen = NODES.find(
      ({ host, service }) => hosts.includes(host) && SERVICES[service].environment !== environment,
    );
    if (seen) yield { kind: 'out-of-sight', atS: toS, text: `a question on ${ticket} read ${seen.host}` };
  }
}
