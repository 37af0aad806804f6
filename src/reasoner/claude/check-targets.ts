import { BAD_DEPLOY } from '../../domain/diagnosis/cause.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import type { Target } from '../../domain/ids.js';
import { formatFirst } from '../../domain/render/format-values.js';
import { getTargetNode } from '../../subject/action.js';
import type { ServiceDefinition } from '../../subject/definition.js';
import { parseState } from '../../subject/definition.js';
import { listCandidates } from '../../subject/diagnosis.js';
import type { SubjectNode } from '../../subject/members.js';
import type { Toolbox } from './tools.js';

export interface KnownTargets {
  readonly service: string;
  readonly nodes: readonly SubjectNode[];
  /** The targets that Medic itself uses. They are never taken for a host. */
  readonly names: ReadonlySet<Target | null>;
  /** The causes whose repair is verified by looking their target up. */
  readonly causes: readonly string[];
  /** The stored cluster state, which also names targets that are not nodes, such as workloads. */
  readonly stateText: string;
}

export function listKnownTargets<P>(
  service: ServiceDefinition<P>,
  stateText: string,
  { subject, violations }: ReasonerInput,
): KnownTargets {
  const state = parseState(service, stateText);
  const nodes = service.nodes?.(state) ?? [];
  const { members, groups } = service.quorum(state);
  const names = new Set([
    'cluster',
    ...nodes.map(({ name }) => name),
    ...[...members, ...groups].map(({ id }) => id),
    ...violations.map(({ target }) => target),
    ...listCandidates({ service, state, violations }).map(({ cause }) => cause.target),
  ]);
  const causes = service.modes.map(({ id }) => id).filter((id) => id !== BAD_DEPLOY);
  return { service: subject, nodes, names, causes, stateText };
}

type Fields = Readonly<Record<string, unknown>>;

const STEP_KINDS: readonly unknown[] = ['action', 'change', 'call'];

/**
 * The policy and verification know a node only by its name, so the label, host or address of exactly one node is replaced
 * by that name. A proposal whose target stays unclear is sent back. A neighbour's targets are left as they are.
 */
export function checkTargets(toolbox: Toolbox, known: KnownTargets): Toolbox {
  const isOwn = ({ service }: { readonly service?: unknown }) => !service || service === known.service;
  return {
    ...toolbox,
    parseCall(name, input) {
      const cause = (input as { readonly cause?: Fields } | null)?.cause;
      const resolve = (_: string, one: Fields | null) => {
        if (typeof one?.target !== 'string' || !(one.class || STEP_KINDS.includes(one.kind))) return one;
        // A step on the cause's target belongs to the cause's service, unless it names another.
        const owner = one.kind && !one.service && one.target === cause?.target ? cause : one;
        return isOwn(owner) ? { ...one, target: resolveTarget(one.target.trim(), known) } : one;
      };
      const request = toolbox.parseCall(name, JSON.parse(JSON.stringify(input ?? {}), resolve));
      if (request.kind !== 'next' || request.step.kind !== 'propose') return request;
      const { proposal } = request.step;
      const problems = [proposal.cause, ...proposal.steps].filter(isOwn).flatMap((one) => {
        const isListed = 'class' in one && known.causes.includes(one.class);
        return explainUnclearTarget(one.target, isListed, known) ?? [];
      });
      return problems.length > 0 ? { kind: 'wrong', words: [...new Set(problems)].join('; ') } : request;
    },
  };
}

/** An action's target may go on after the node, as in `db-1 /var/big.log`. */
function listNodesAt(target: Target, { nodes, names }: KnownTargets): readonly SubjectNode[] {
  const word = getTargetNode(target);
  if (names.has(target) || names.has(word)) return [];
  return nodes.filter(({ parameters: { host, hostname, address } }) => [host, hostname, address].includes(word));
}

function resolveTarget(target: Target, known: KnownTargets): Target {
  const labelled = known.nodes.find(({ label }) => label === target);
  if (labelled) return labelled.name;
  const [node, another] = listNodesAt(target, known);
  return node && !another ? node.name + target.slice(getTargetNode(target).length) : target;
}

function explainUnclearTarget(target: Target, isListed: boolean, known: KnownTargets): string | null {
  const { nodes, names, stateText } = known;
  const format = (some: readonly SubjectNode[]) => formatFirst(some.map(({ name }) => name));
  const there = listNodesAt(target, known);
  if (there.length > 0) return `the target \`${target}\` is a host, not a node: name one of ${format(there)}`;
  if (!isListed || names.has(target) || nodes.length === 0) return null;
  const alike = nodes.filter(({ parameters: { id, unit } }) => target === id || target === unit);
  if (alike.length === 0 && stateText.includes(JSON.stringify(target.split('/').at(-1)))) return null;
  const examples = format(alike.length > 0 ? alike : nodes);
  return `Medic knows no target \`${target}\`: use a name from the cluster state, such as ${examples}`;
}
