import { checkPasses } from '../../../src/checks/health-checks.js';
import type { Target } from '../../../src/domain/ids.js';
import { isManagedUnit } from '../../../src/policy/failover.js';
import { type CheckOnTarget, CLUSTER, getChecksState, type RecordedCheck } from '../../../src/subject/check-outcome.js';
import type { ServiceNode, ServiceState, StartRule } from '../state.js';
import { describeProcessProblem, findNode } from './nodes.js';
import { explainTakeover } from './roles.js';

/** Returns the reason that a node must not be started or resumed, or `null` if that is safe. */
export function explainUnsafeStart(state: ServiceState, name: Target): string | null {
  const node = findNode(state, name);
  const byRole = node && explainByRole(state, node);
  if (byRole) return byRole;
  const checks = getChecksState(state)?.results ?? [];
  const results = (node ? listGuards(state, node, checks) : []).map((guard) => ({
    ...guard,
    ...checkPasses(state, guard.id, guard.target),
  }));
  const objection =
    results.find(({ verdict }) => verdict === 'no') ?? results.find(({ verdict }) => verdict === 'unknown');
  if (!objection) return null;
  const { id, target, verdict, reason } = objection;
  if (verdict === 'no') return `it is unsafe to start or resume ${name} while the check ${id} fails: ${reason}`;
  const peer = target === name ? undefined : findNode(state, target);
  const why = checks.some((check) => check.id === id)
    ? [reason, peer && describeProcessProblem(peer)].filter(Boolean).join('; ')
    : `\`unsafeStart\` names the check ${id}, which is missing, invalid or disabled`;
  return `it is not known to be safe to start or resume ${name}: ${why}`;
}

/** If the manager owns other units, the node's unit is the manager itself, which gives the node a safe role. */
function explainByRole(state: ServiceState, node: ServiceNode): string | null {
  const { manager, units = [] } = state.replication?.failover ?? {};
  if (units.length === 0) return explainTakeover(state, node);
  return isManagedUnit(node.service?.name ?? '', { units }) ? `only ${manager} may start ${node.name}` : null;
}

/** Lists the check results that decide whether the nodes that are not known to be running may be started. */
export const listStartGuards = (state: ServiceState, checks: readonly RecordedCheck[]): readonly CheckOnTarget[] =>
  state.nodes
    .filter(({ process, connection }) =>
      process.known ? process.value.state !== 'running' : !connection.known || connection.value.kind !== 'open',
    )
    .flatMap((node) => listGuards(state, node, checks));

export function listGuards(
  state: ServiceState,
  node: ServiceNode,
  checks: readonly RecordedCheck[] = getChecksState(state)?.results ?? [],
): CheckOnTarget[] {
  const rules =
    state.unsafeStart?.filter((rule) => covers(rule, node)) ??
    (state.replication?.role ? [] : inferRules(node, checks));
  return rules.flatMap(({ check: id, on }) => {
    const check = checks.find((one) => one.id === id);
    if (!check || check.scope === 'cluster') return [{ id, target: CLUSTER }];
    return (on === 'self' ? [node] : state.nodes.filter(({ name }) => name !== node.name))
      .filter((one) => covers(check, one))
      .map(({ name }) => ({ id, target: name }));
  });
}

/**
 * Stands in for `unsafeStart` if medic.yaml sets neither it nor `role`. A critical check that is limited to other roles says that
 * a peer no longer does its own job, and it may have taken over this node's. A check that also applies to this node's
 * role, such as a lack of quorum, says nothing about roles, and starting the node is often its cure.
 */
const inferRules = (node: ServiceNode, checks: readonly RecordedCheck[]): readonly StartRule[] =>
  checks
    .filter((check) => check.severity === 'critical' && check.risk === undefined && !covers(check, node))
    .map(({ id }) => ({ check: id }));

const covers = ({ roles }: { readonly roles?: readonly string[] }, { role }: ServiceNode): boolean =>
  roles?.includes(role) ?? true;
