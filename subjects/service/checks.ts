import type { HealthCheck } from '../../src/subject/health-check.js';
import { broken, checkEach, type Finding, PASSED, unknownWithout } from '../shared/verdicts/check.js';
import {
  describeOutage,
  describePortProblem,
  describeProcessProblem,
  describeRestarts,
  isRestarting,
} from './state/nodes.js';
import type { ServiceNode, ServiceState } from './state.js';

interface NodeCheck {
  readonly name: string;
  readonly title: string;
  readonly source: 'process' | 'connection';
  readonly unavailableReason?: string;
  readonly describeProblem: (node: ServiceNode) => string | null;
}

/** Checks every node. A failure is critical if fewer than `minUp` nodes remain up, or if all are down. */
const defineCheck = ({ name, source, describeProblem, ...texts }: NodeCheck): HealthCheck<ServiceState> => ({
  name,
  ...texts,
  use: 'files',
  explainsUnknown: true,
  check({ nodes, minUp }) {
    const remaining = nodes.filter((node) => describeOutage(node) === null).length;
    const severity = remaining < Math.max(minUp, 1) ? 'critical' : 'high';
    return checkEach(name, nodes, (node): Finding => {
      if (!node[source].known) return unknownWithout(node[source]);
      const problem = describeProblem(node);
      return problem === null ? PASSED : broken(severity, problem);
    });
  },
});

/** The checks that every service has without configuration. */
export const SERVICE_HEALTH_CHECKS: readonly HealthCheck<ServiceState>[] = [
  defineCheck({
    name: 'process-running',
    title: "every node's process is running",
    source: 'process',
    describeProblem: (node) => (isRestarting(node) ? describeRestarts(node) : describeProcessProblem(node)),
  }),
  defineCheck({
    name: 'port-open',
    title: 'every node accepts connections',
    source: 'connection',
    unavailableReason: 'it does not apply to a node without a `port`',
    describeProblem: describePortProblem,
  }),
];
