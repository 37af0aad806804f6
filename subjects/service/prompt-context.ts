import { stopsNode } from './operations.js';
import { UNKNOWN_ROLE } from './state/roles.js';
import type { NodeLayout, ServiceLayout } from './state.js';

const BACKGROUND = `Medic watches each node's process, port and checks, but does not know this software: use what you know, and confirm it with queries. A frozen process keeps its port open. curl may read /health, /metrics and /status on a node's port.
<!-- units -->
Start a node that died, and resume a frozen one. A start or resume is refused while another node may have taken over: then report what you saw.
<!-- end -->`;

const MAX_LISTED_NODES = 20;

export function buildPromptContext({ name, minUp, nodes, operations, replication, entersPods }: ServiceLayout): string {
  if (nodes.length === 0)
    return [
      BACKGROUND,
      ...(entersPods ? [...describeReplication(replication), ...describeOperations(operations)] : []),
    ].join('\n');
  const omitted = nodes.length - MAX_LISTED_NODES;
  return [
    `${BACKGROUND}\n`,
    `Of the ${nodes.length} nodes of ${name}, ${minUp} must stay up:`,
    ...nodes.slice(0, MAX_LISTED_NODES).map(describeNode),
    ...(omitted > 0 ? [`- ${omitted} more nodes are not listed here; see the cluster state.`] : []),
    ...describeReplication(replication),
    ...describeOperations(operations),
  ].join('\n');
}

function describeReplication({ role, failover }: ServiceLayout['replication'] = {}): readonly string[] {
  const { manager, units = [], commands = [] } = failover ?? {};
  const owned = [...units, ...commands].join(', ');
  return [
    ...(role ? ['The cluster state has the discovered roles. A node that cannot answer keeps its last role.'] : []),
    ...(manager
      ? [
          `${manager} manages failover. Never promote a node or stop the primary yourself, and wait while a failover is in progress.${owned && ` Steps that use these are refused: ${owned}.`}`,
        ]
      : []),
  ];
}

function describeOperations(operations: ServiceLayout['operations'] = {}): readonly string[] {
  const lines = Object.entries(operations).map(([name, operation]) => {
    const { description, run, roles, irreversible } = operation;
    const facts = [
      description ?? `\`${run}\``,
      stopsNode(name, operation) ? 'takes the node out of service' : 'stops nothing',
      ...(roles ? [`only for the role ${roles.join(' or ')}`] : []),
      ...(irreversible ? [`irreversible: ${irreversible}`] : []),
    ];
    return `- ${name}: ${facts.join('; ')}`;
  });
  const heading =
    '\nOperations for a `run-operation` change. Prefer one to a command or to `control-unit`. `reload` and `restart` run `validate` first, if it is listed:';
  return lines.length > 0 ? ['<!-- repair -->', heading, ...lines, '<!-- end -->'] : [];
}

function describeNode(node: NodeLayout): string {
  const { name, role, host, hostname, address, service, hasHostAccess } = node;
  const paths = { logs: node.logFiles, configuration: node.configFiles, data: node.dataDirs };
  const facts = [
    ...(role === UNKNOWN_ROLE ? [] : [`role ${role}`]),
    `host ${host}${hasHostAccess ? '' : ' (no access)'}`,
    `address ${address ?? hostname}`,
    ...(service ? [`${service.engine ? `${service.engine} container` : 'unit'} ${service.name}`] : []),
    ...(service?.machine
      ? ["its shell has the container's files and network, but the machine's programs and processes"]
      : []),
    ...Object.entries(paths).flatMap(([label, list]) => (list.length > 0 ? [`${label} ${list.join(', ')}`] : [])),
  ];
  return `- ${name}: ${facts.join('; ')}`;
}
