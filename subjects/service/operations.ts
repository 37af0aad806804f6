import { CLUSTER, type Target } from '../../src/domain/ids.js';
import { failure, type Result, success } from '../../src/domain/result.js';
import { fillPlaceholders, isName, listPlaceholders } from '../../src/playbooks/fill.js';
import type { NodeOperation } from '../../src/subject/operations.js';
import { canRunCommands, getPlaybookParameters } from './processes.js';
import { describeProcessProblem, findNode, getNodeHealth } from './state/nodes.js';
import type { Operation, ServiceNode, ServiceState } from './state.js';

const DEFAULT_TIMEOUT_MS = 120_000;

export const stopsNode = (name: string, { stops }: Operation): boolean =>
  stops ?? !['validate', 'reload'].includes(name);

/** Resolves a declared operation for a node or, if the target is the whole service, for a node that can run it. */
export function findOperation(state: ServiceState, target: Target, name: string): Result<NodeOperation> {
  const operations = new Map(Object.entries(state.operations ?? {}));
  const operation = operations.get(name);
  if (!operation)
    return failure(
      `${state.name} has no operation \`${name}\`; it declares: ${[...operations.keys()].join(', ') || 'none'}`,
    );
  const { run, roles, description, irreversible, timeout = DEFAULT_TIMEOUT_MS } = operation;
  const node = target === CLUSTER ? chooseNode(state, operation) : findNode(state, target);
  if (!node || !canRunCommands(state, node))
    return failure(`Medic has no access to a host that can run \`${name}\` for ${target}`);
  if (roles && !roles.includes(node.role))
    return failure(`\`${name}\` is for the role ${roles.join(' or ')}, but the role of ${node.name} is ${node.role}`);
  const validation = ['reload', 'restart'].includes(name) ? operations.get('validate')?.run : undefined;
  const values: Record<string, string> = {
    ...getPlaybookParameters(state, node.name),
    node: node.name,
    cluster: node.discovered?.cluster ?? '',
  };
  // The brackets are those of an IPv6 address, and a cluster's name can have a slash.
  const missing = listPlaceholders([run, validation]).find(
    (key) => !isName(values[key]?.replace(/[[\]:/]/g, '') ?? ''),
  );
  if (missing) return failure(`the ${missing} of ${node.name} is not known`);
  return success({
    node: node.name,
    host: node.host,
    command: fillPlaceholders(run, values),
    validation: validation && fillPlaceholders(validation, values),
    description,
    stops: stopsNode(name, operation),
    starts: operation.starts ?? ['start', 'restart'].includes(name),
    isDown: describeProcessProblem(node) !== null,
    irreversible,
    timeoutMs: timeout,
  });
}

/** Prefers a node that is up. A failure of the whole service may leave only nodes that run but fail a check. */
function chooseNode(state: ServiceState, { roles }: Operation): ServiceNode | undefined {
  const able = state.nodes.filter(
    (node) =>
      canRunCommands(state, node) && (roles?.includes(node.role) ?? true) && describeProcessProblem(node) === null,
  );
  return able.find((node) => getNodeHealth(state, node).isUp === 'yes') ?? able[0];
}
