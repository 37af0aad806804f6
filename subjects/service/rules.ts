import type { Call } from '../../src/domain/diagnosis/query.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { DiagnosisRule } from '../../src/subject/released.js';
import { SERVICE_HEALTH_CHECKS } from './checks.js';
import { listConfigQueries, listDiskQueries, listLogQueries } from './commands.js';
import { getProcessCommands } from './processes.js';
import { listNodeCandidates } from './rules/node-candidates.js';
import { findNode } from './state/nodes.js';
import type { ServiceState } from './state.js';

const isAboutProcess = ({ invariant, target }: Violation): boolean =>
  target !== null && SERVICE_HEALTH_CHECKS.some(({ name }) => name === invariant);

export const RULES: readonly DiagnosisRule<ServiceState>[] = [
  {
    name: 'node-down',
    matches: (violations) => violations.find(isAboutProcess)?.target ?? null,
    candidates: listNodeCandidates,
  },
];

/** Version of the diagnosis rules. It changes whenever a rule, a query or a confidence value changes. */
export const RULES_VERSION = 'service-rules-6';

/**
 * Returns the queries that start an investigation. They inspect the affected node, or the first accessible node if the
 * whole service is affected. Medic runs only the first few, so the list has one query of each kind (log, configuration
 * and disk) before a second of any kind.
 */
export function getInitialQueries(violations: readonly Violation[], state: ServiceState): readonly Call[] {
  const [node = state.nodes.find(({ hasHostAccess }) => hasHostAccess)] = violations.flatMap(
    ({ target }) => findNode(state, target ?? '') ?? [],
  );
  if (!node) return [];
  const { status, log } = getProcessCommands(state, node.name);
  const files = [listLogQueries(node), listConfigQueries(node), listDiskQueries(node)];
  return [
    ...(node.service ? [status, log] : []),
    ...files.flatMap((queries) => queries.slice(0, 1)),
    ...files.flatMap((queries) => queries.slice(1)),
  ];
}
