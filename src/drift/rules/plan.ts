import { MAX_PLAN_STEPS } from '../../domain/approval/proposal.js';
import { toCanonicalJson } from '../../domain/canonical.js';
import { type Change, isRecreation } from '../../domain/changes/change.js';
import { type ChangeStep, toStep } from '../../domain/changes/describe.js';
import { type Comparison, NETWORK_KINDS } from '../../domain/drift/comparison.js';
import type { Target } from '../../domain/ids.js';
import { joinWithAnd } from '../../domain/render/format-values.js';
import { isMasked } from '../values.js';
import type { Finding, SharedChange } from './causes.js';
import { labelNodes, nameReverts } from './headline.js';
import { planRevert } from './revert.js';

export interface RevertPlan {
  readonly title: string;
  readonly steps: readonly ChangeStep[];
  /** The changes that the plan does not revert. */
  readonly left: readonly { readonly finding: Finding; readonly whyNot: string }[];
}

export const isActivation = (change: Change): boolean =>
  change.kind === 'run-operation' || (change.kind === 'control-unit' && change.unit === undefined && !change.recreate);

const isRestart = (change: Change | undefined): boolean =>
  change?.kind === 'control-unit' && change.operation === 'restart';

/** A process that was stopped or masked on purpose has no failed exit. One that is starting may be about to fail. */
const hasCrashed = ({ startup, isCrashLooping, errors }: Comparison): boolean =>
  startup !== undefined ||
  isCrashLooping === true ||
  errors.some(({ source, text }) => source === 'exit status' && !isMasked(text));

/**
 * Plans the revert of every cause on every node that has it. No node starts before all changes are reverted: members
 * that need a quorum then come up together, and none that takes on load can crash into the same fault. Only the node
 * that failed may be reloaded or restarted. The others are started if they have crashed, and never stopped.
 *
 * @returns Why there is no plan, if the first cause cannot be reverted where it was blamed.
 */
export function planReverts(
  causes: readonly [SharedChange, ...SharedChange[]],
): RevertPlan | { readonly whyNot: string } {
  const [[lead]] = causes;
  const reverts = new Map<string, ChangeStep>();
  const starts = new Map<Target, ChangeStep>();
  const left: RevertPlan['left'][number][] = [];
  const done = new Map<Finding, readonly Change[]>();
  const blamed = causes.map(([finding]) => finding);
  const shared = causes.flatMap(([, ...others]) => others);
  const isDown = ({ comparison }: Finding) => Number(hasCrashed(comparison));
  for (const finding of [...blamed, ...shared.toSorted((a, b) => isDown(b) - isDown(a))]) {
    const { suspect, comparison } = finding;
    const { node, host } = comparison;
    const planned = planRevert(suspect, comparison);
    const recreatesOther = finding !== lead && 'changes' in planned && planned.changes.some(isRecreation);
    const revert = recreatesOther ? { whyNot: 'a plan recreates only one container' } : planned;
    if ('whyNot' in revert && finding === lead) return revert;
    const changes = 'changes' in revert ? revert.changes.filter((change) => !isActivation(change)) : [];
    if ('whyNot' in revert || reverts.size + starts.size + changes.length >= MAX_PLAN_STEPS) {
      left.push({ finding, whyNot: 'whyNot' in revert ? revert.whyNot : `a plan has at most ${MAX_PLAN_STEPS} steps` });
      continue;
    }
    done.set(finding, changes);
    for (const change of changes) {
      // Nodes on one host share its files and its network.
      const key = toCanonicalJson([NODE_KINDS.includes(change.kind) ? node : host, change]);
      if (!reverts.has(key)) reverts.set(key, toStep(change, node));
    }
    const start = comparison === lead.comparison ? revert.changes.find(isActivation) : planStart(finding, changes);
    // A restart for one cause also loads the revert of another.
    if (start && !isRestart(starts.get(node)?.change)) starts.set(node, toStep(start, node));
  }
  const titles = causes.flatMap((cause) => {
    const [first, ...others] = cause.filter((finding) => done.has(finding));
    if (!first) return [];
    const { host } = first.comparison;
    const isOneChange = others.every(
      (one) =>
        one.comparison.host === host && ![...reverts.values()].some(({ target }) => target === one.comparison.node),
    );
    const where = others.length > 0 ? ` on ${(isOneChange && host) || `${others.length + 1} nodes`}` : '';
    return nameReverts(first.suspect, done.get(first) ?? [], first.comparison.node) + where;
  });
  const down = [...new Set([lead.comparison, ...shared.map(({ comparison }) => comparison).filter(hasCrashed)])];
  const activations = ['reload', 'restart', 'start'].flatMap((verb) => {
    const nodes = down.filter((one) => nameActivation(one, starts.get(one.node)?.change) === verb);
    return nodes.length > 0 ? `${verb} ${labelNodes(nodes)}` : [];
  });
  return {
    title: [joinWithAnd(titles), ...activations].join(', then '),
    steps: [...reverts.values(), ...starts.values()],
    left,
  };
}

function nameActivation(comparison: Comparison, change: Change | undefined): string | null {
  if (change?.kind === 'run-operation') return 'reload';
  if (isRestart(change)) return comparison.process === 'failing' ? 'start' : 'restart';
  return change && hasCrashed(comparison) ? 'start' : null;
}

export const NODE_KINDS: readonly Change['kind'][] = [
  'set-process-limit',
  'set-memory-limit',
  'set-container',
  'set-service-setting',
];

/** Starting a unit that is running only makes systemd read its files again, which it must do before its next restart. */
function planStart({ comparison, suspect }: Finding, changes: readonly Change[]): Change | undefined {
  if (NETWORK_KINDS.includes(suspect[0].difference.kind)) return undefined;
  const changesUnit = changes.some((change) => 'path' in change && change.path.includes('/systemd/'));
  return hasCrashed(comparison) || (changesUnit && comparison.process === 'running')
    ? { kind: 'control-unit', operation: 'start' }
    : undefined;
}
