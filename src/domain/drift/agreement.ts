import type { Step } from '../approval/proposal.js';
import { type Change, NETWORK_TABLES } from '../changes/change.js';
import type { PastProposal } from '../diagnosis/reasoner-input.js';
import type { Ticket } from '../ticket/ticket.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { type Difference, EXISTENCE_KINDS, type FactKind } from './comparison.js';
import { type Agreement, isRolloutRestart, type NodeRecovery, type UnitEvent } from './recovery.js';

interface TicketRecord {
  readonly ticket: Ticket;
  /** The complete timeline of an archived ticket. */
  readonly trail?: readonly TimelineEvent[];
}

/** Something that is changed on a host. Without a `value`, any new value agrees. */
interface Effect {
  readonly item: string;
  readonly value?: string | null;
}

/** These follow from a process that starts or ends, or from another change. */
export const CONSEQUENCE_KINDS: readonly FactKind[] = ['listener', 'lock', 'space', 'data', 'unit', 'limit'];

/** Starting, restarting and reloading a node count as the same step. */
const ACTIVATE = 'activate ';

/** Returns `undefined` if there was no such plan, nobody was seen to act, or the plan's effect cannot be observed. */
export function compareWithRecovery(record: TicketRecord): Agreement | undefined {
  const { recovery, subject } = record.ticket;
  if (!recovery) return undefined;
  const done = recovery.nodes.flatMap((node) => listObserved(node).map((effect) => locate(effect, node)));
  const planned: Effect[] = [];
  const steps = listUnrunSteps(record);
  for (const { service = subject, target, action, change } of steps) {
    const node = recovery.nodes.find(
      (one) => one.service === service && (one.node === target || one.members?.includes(target)),
    );
    if (action && node?.restores?.[action] && steps.length === 1) return node.restores[action];
    const effect = node?.brokenAt && change && getEffect(change, node);
    if (!node || !effect) return undefined;
    const located = locate(effect, node);
    // Work on another unit is related if the plan named that unit.
    if (node.restarts.some((one) => !one.isAutomatic && toUnitEffect(one, target).item === effect.item))
      done.push(located);
    const isSeen = done.some(({ item }) => item === located.item);
    if (!isSeen && node.notChecked.some(({ what }) => mayHide(what, effect))) return undefined;
    planned.push(located);
  }
  return planned.length > 0 && done.length > 0 ? compareEffects(planned, done) : undefined;
}

const PHRASES: Readonly<Record<Agreement, string>> = {
  same: 'matches',
  partly: 'partly matches',
  different: 'differs from',
};

export function describeAgreement(ticket: Ticket): readonly string[] {
  const [plan, agreement] = [findUnrunPlan(ticket), compareWithRecovery({ ticket })];
  return plan && agreement
    ? [`Medic's plan #${plan.number} did not run, and ${PHRASES[agreement]} what was done: ${plan.title}`]
    : [];
}

const isActivation = ({ item }: Effect): boolean => item.startsWith(ACTIVATE);

/** Most hosts lack some network tool, which says nothing about their files or about another table. */
function mayHide(unread: string, effect: Effect): boolean {
  if (isActivation(effect)) return false;
  const table = NETWORK_TABLES.find((name) => name === unread);
  return table === undefined || effect.item.startsWith(table === 'nftables' ? 'nft' : table);
}

/** Nodes on one host share its files, its network and its processes. */
const locate = (effect: Effect, { host, node }: NodeRecovery): Effect => ({
  ...effect,
  item: `${effect.item} on ${host ?? node}`,
});

/** Nearly every repair ends in a restart, so sharing only that is no agreement if either side did more. */
function compareEffects(planned: readonly Effect[], done: readonly Effect[]): Agreement {
  const main = [...planned, ...done].every(isActivation) ? planned : planned.filter((one) => !isActivation(one));
  if (!main.some((one) => done.some((other) => overlaps(one, other)))) return 'different';
  const isIn = (others: readonly Effect[]) => (one: Effect) =>
    others.some(
      ({ item, value }) => item === one.item && (value === one.value || [value, one.value].includes(undefined)),
    );
  return main.every(isIn(done)) && done.every(isIn(planned)) ? 'same' : 'partly';
}

/** Two edits of one file have something in common only if they change the same setting. */
function overlaps(a: Effect, b: Effect): boolean {
  const [own, other] = [a, b].map(({ value }) => value?.match(/(?<=^[+-]"?)[a-z_-][\w.-]*/gim));
  return a.item === b.item && (!own || !other || own.some((key) => other.includes(key)));
}

function findUnrunPlan({ proposals }: Ticket): PastProposal | undefined {
  const last = proposals.findLast(({ by, end }) => by === undefined && end !== 'returned');
  return last?.end === 'ran' || last?.end === 'undone' || last?.hasPartlyRun ? undefined : last;
}

type PlannedChange = Change | { readonly kind: 'resume' } | { readonly kind: 'rewrite'; path: string; value?: string };

function listUnrunSteps({
  ticket,
  trail = ticket.trail.events,
}: TicketRecord): readonly (Pick<Step, 'service' | 'target'> &
  Partial<Pick<Step, 'action'>> & { readonly change?: PlannedChange })[] {
  const plan = findUnrunPlan(ticket);
  const event = trail.findLast((one) => one.type === 'proposed' && one.proposal.number === plan?.number);
  const steps = event?.type === 'proposed' ? event.proposal.steps.filter(({ isCheck }) => !isCheck) : [];
  // A refused plan may not have been prepared in full.
  if (plan?.changes && plan.changes.length > steps.length) return plan.changes;
  return steps.flatMap((step) =>
    (listFieldEdits(step) ?? [getChange(step)]).map((change) => ({
      ...step,
      target: step.change?.node ?? step.target,
      change,
    })),
  );
}

/** A comparison cuts off longer values. */
const UNKNOWN_VALUE = /^[+-] (\(hidden\)$|.{600})/m;

/** The diff of an object has the path of each field, followed by its old and new lines. */
function listFieldEdits({ change: prepared }: Step): readonly PlannedChange[] | undefined {
  if (!prepared?.object || prepared.change.kind === 'restart-rollout') return undefined;
  const { name, uid } = prepared.object;
  if (!uid) return [{ kind: 'rewrite', path: `object ${name}` }];
  const diff = prepared.diff.join('\n');
  if (UNKNOWN_VALUE.test(diff)) return undefined;
  return diff.split(/\n(?![+-] )/).flatMap((part) => {
    const [field, ...lines] = part.split('\n');
    return lines.length > 0 ? { kind: 'rewrite', path: `object ${name} ${field}`, value: summariseDiff(lines) } : [];
  });
}

function summariseDiff(lines: readonly string[]): string {
  const list = (sign: string) => lines.flatMap((line) => (line.startsWith(sign) ? line.slice(2) : []));
  return summariseEdit(list('- '), list('+ '));
}

/** The actions that every type of service has for its processes are commands, not typed changes. */
function getChange({ change: prepared, action }: Step): PlannedChange | undefined {
  if (prepared?.change.kind === 'restore-file') {
    const value = summariseDiff(prepared.diff);
    return value === '' ? prepared.change : { kind: 'rewrite', path: prepared.change.path, value };
  }
  if (prepared) return prepared.change;
  if (/^(re)?start-[\w-]+$/.test(action ?? '')) return { kind: 'control-unit', operation: 'start' };
  return /^resume-(node|process)$/.test(action ?? '') ? { kind: 'resume' } : undefined;
}

function getEffect(change: PlannedChange, { node, restarts }: NodeRecovery): Effect | undefined {
  switch (change.kind) {
    case 'edit-file': {
      const list = (side: 'old' | 'new') => change.edits.flatMap((edit) => edit[side].split('\n'));
      return { item: change.path, value: summariseEdit(list('old'), list('new')) };
    }
    case 'rewrite':
      return { item: change.path, value: change.value };
    case 'create-file':
      return { item: change.path, value: summariseEdit([], change.content.split('\n')) };
    case 'restore-file':
    case 'create-directory':
      return { item: change.path };
    case 'move':
      return change.to === undefined ? { item: change.path, value: null } : { item: change.to };
    case 'set-symlink':
      return { item: change.path, value: `symlink to ${change.to}` };
    case 'set-owner':
      return { item: `owner ${change.path}`, value: change.owner };
    case 'set-mode':
      return { item: `mode ${change.path}`, value: change.mode.padStart(4, '0') };
    case 'set-attribute':
      return { item: `attribute ${change.path}` };
    case 'mount':
      return { item: `mount ${change.path}` };
    case 'network':
      return { item: `${change.table} ${change.entry}`, value: change.operation === 'add' ? 'present' : null };
    case 'set-interface':
      return { item: `interface ${change.device} ${change.setting}`, value: change.value };
    case 'set-sysctl':
      return { item: `sysctl ${change.name}`, value: change.value };
    case 'set-service-setting':
      return { item: `setting ${change.name}`, value: change.value };
    case 'restart-rollout':
      return { item: ACTIVATE + change.object };
    case 'resume':
      return { item: `resume ${node}` };
    case 'signal-process':
      if (change.signal === 'HUP') return undefined;
      return { item: change.signal === 'CONT' ? `resume ${node}` : `end ${change.pid}` };
    case 'run-operation':
      return change.name === 'reload' ? { item: ACTIVATE + node } : undefined;
    case 'control-unit': {
      const unit = change.unit?.replace(/\.service$/, '');
      if (change.operation === 'stop' && unit) return { item: `stop ${unit}` };
      const isOwn = !unit || restarts.some((one) => one.isOwn && one.unit === unit);
      const activates = change.operation.endsWith('start') || change.operation === 'reload';
      return activates ? { item: ACTIVATE + (isOwn ? node : unit) } : undefined;
    }
    default:
      return undefined;
  }
}

function listObserved(recovery: NodeRecovery): readonly Effect[] {
  const { node, differences, resumed } = recovery;
  const { units, processes } = listInterventions(recovery);
  return [
    ...differences
      .filter(({ kind }) => !CONSEQUENCE_KINDS.includes(kind))
      .map((one) => (isRolloutRestart(one) ? { item: ACTIVATE + node } : toEffect(one)))
      .filter(({ item, value }) => !item.startsWith('/') || value !== ''),
    // New pods follow from a change to an object.
    ...(differences.some(({ kind }) => kind === 'object') ? [] : units).map((event) => toUnitEffect(event, node)),
    ...processes.map(({ pid }) => ({ item: `end ${pid}` })),
    ...(resumed.length > 0 ? [{ item: `resume ${node}` }] : []),
  ];
}

/**
 * Lists the last thing that someone did to each unit, and the processes that did not just end with such a unit. Work on
 * another unit of the host may be unrelated, so it counts only if that unit held something of the node's.
 */
export function listInterventions({ restarts, ended }: NodeRecovery) {
  const holders = ended.map(({ unit }) => unit?.replace(/\.service$/, ''));
  const asked = restarts.filter(({ isAutomatic, isOwn, unit }) => !isAutomatic && (isOwn || holders.includes(unit)));
  const units = [...new Map(asked.map((event) => [event.unit, event])).values()];
  const processes = ended.filter(
    ({ unit, parent }) =>
      !ended.some(({ pid }) => pid === parent) && !units.some((one) => one.unit === unit?.replace(/\.service$/, '')),
  );
  return { units, processes };
}

const toUnitEffect = ({ action, unit, isOwn }: UnitEvent, node: string): Effect => ({
  item: action === 'stop' ? `stop ${unit}` : ACTIVATE + (isOwn ? node : unit),
});

function toEffect({ kind, name, healthy, current, hunks }: Difference): Effect {
  const item = EXISTENCE_KINDS.includes(kind) ? name : `${kind} ${name}`;
  if (kind === 'object' && !hunks)
    return { item, value: summariseEdit(current?.split('\n') ?? [], healthy?.split('\n') ?? []) };
  if (!hunks || healthy === null) return { item, value: healthy };
  const before = hunks.flatMap(({ revert, current }) => revert?.old.split('\n') ?? current);
  const after = hunks.flatMap((hunk) => hunk.revert?.new.split('\n') ?? hunk.healthy);
  // Lines that differ only in a secret look equal.
  return { item, value: summariseEdit(before, after) || (hunks.every(({ revert }) => revert) ? '' : healthy) };
}

/** Leaves out context, comments and spacing, in which two edits to the same effect may differ. */
function summariseEdit(before: readonly string[], after: readonly string[]): string {
  const [old = [], added = []] = [before, after].map((lines) =>
    lines.map((line) => line.trim().replace(/\s+/g, ' ')).filter((line) => !/^(#|;|\/\/|$)/.test(line)),
  );
  const removed: string[] = [];
  for (const line of old) {
    if (added.includes(line)) added.splice(added.indexOf(line), 1);
    else removed.push(line);
  }
  return [...removed.map((line) => `-${line}`), ...added.map((line) => `+${line}`)].sort().join('\n');
}
