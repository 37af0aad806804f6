import { ChangeSchema } from '../changes/kinds.js';
import type { PlaybookProbe } from '../config/playbook.js';
import type { StepDraft } from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import type { Change } from '../domain/changes/change.js';
import { describeChange } from '../domain/changes/describe.js';
import type { Probe } from '../domain/diagnosis/probe.js';
import { type Call, parseQuery } from '../domain/diagnosis/query.js';
import { type Comparison, DIFF_API, type Difference, getDifferenceKey } from '../domain/drift/comparison.js';
import { asksToKeep } from '../domain/text/keep-note.js';
import { isInert } from '../drift/compare/hunks.js';
import type { SubjectNode } from '../subject/members.js';
import { fillData, getNodeFacts, listPlaceholders, resolveParameters } from './fill.js';
import type { LoadedPlaybook } from './load.js';

export type ProbedPlaybook = LoadedPlaybook & { readonly probe: PlaybookProbe };

export const isProbed = (playbook: LoadedPlaybook): playbook is ProbedPlaybook => playbook.probe !== undefined;

/** Returns the `fact` parameter of a `diff` call, which names the single property to compare. */
export const getProbedFact = (call: Call): string | null =>
  call.kind === 'http' && call.api === DIFF_API ? new URLSearchParams(call.path.split('?')[1]).get('fact') : null;

/** Finds, in the response to a `diff` query, the difference in the property that `call` asks about. */
export function findProbedDifference({ call }: Probe, comparisonJson: string): Difference | undefined {
  try {
    const { differences } = JSON.parse(comparisonJson) as Comparison;
    return differences.find((difference) => getDifferenceKey(difference) === getProbedFact(call));
  } catch {
    return undefined;
  }
}

export type DifferenceValues = NonNullable<PlaybookProbe['difference']>;

/** For a file, returns the lines that differ. Those that the repair does not edit are left out as unrelated. */
export function getDifferenceValues(difference: Difference, changes: readonly Change[]): DifferenceValues {
  const { name, healthy, current } = difference;
  const edits = changes.flatMap((change) => (change.kind === 'edit-file' && change.path === name ? change.edits : []));
  const editedLines = new Set(edits.flatMap((edit) => `${edit.old}\n${edit.new}`.split('\n')).filter(Boolean));
  const edited = difference.hunks?.filter((hunk) =>
    [...hunk.healthy, ...hunk.current].some((line) => editedLines.has(line)),
  );
  const hunks = edited?.length ? edited : difference.hunks;
  const getLines = (side: 'healthy' | 'current') => hunks?.flatMap((hunk) => hunk[side]).join('\n');
  return {
    healthy: healthy === null ? null : (getLines('healthy') ?? healthy),
    current: current === null ? null : (getLines('current') ?? current),
  };
}

/** Lists the current value or, for a file, the trimmed lines that only the current version has. */
export function listFaultyValues({ kind, current, hunks = [] }: Difference): readonly string[] {
  if (kind !== 'file' && !(kind === 'object' && hunks.length > 0)) return current === null ? [] : [current];
  return hunks.flatMap((hunk) => {
    const healthy = new Set(hunk.healthy.map((line) => line.trim()));
    return hunk.current.map((line) => line.trim()).filter((line) => !isInert(line) && !healthy.has(line));
  });
}

/** Checks whether the response to a `diff` query shows the change that a playbook repairs. */
export function showsDifference({ probe, difference, changes }: FilledPlaybook, comparisonJson: string): boolean {
  const found = findProbedDifference(probe, comparisonJson);
  if (!found || !difference) return false;
  if (difference.healthy !== undefined)
    return toCanonicalJson(getDifferenceValues(found, changes)) === toCanonicalJson(difference);
  const comments = found.hunks?.flatMap(({ comments = [], current }) => [...comments, ...current.filter(isInert)]);
  if (found.wasHealthyWith || comments?.some(asksToKeep)) return false;
  const faulty = listFaultyValues(found);
  return difference.current?.split('\n').every((value) => faulty.includes(value)) ?? found.current === null;
}

export interface FilledPlaybook {
  readonly playbook: ProbedPlaybook;
  readonly node: string;
  readonly claim: string;
  readonly probe: Probe;
  readonly difference: DifferenceValues | undefined;
  readonly changes: readonly Change[];
  readonly steps: readonly StepDraft[];
}

/** Returns `null` if the playbook does not apply to the node's role, or if a value is unknown or invalid. */
export function fillPlaybook(playbook: ProbedPlaybook, node: SubjectNode): FilledPlaybook | null {
  // Accept an unknown role, because the role of a node that is down may not be available.
  if (playbook.roles && node.role !== 'unknown' && !playbook.roles.includes(node.role)) return null;
  const values = resolveParameters(playbook.parameters, getNodeFacts(node));
  if (!values.ok) return null;
  const { name, probe, claim = playbook.title } = playbook;
  const filled = fillData({ probe, claim, changes: playbook.steps.map(({ change }) => change ?? null) }, values.value);
  const call = parseQuery(filled.probe.query);
  const { data: changes } = ChangeSchema.nullable().array().safeParse(filled.changes);
  if (!call || !changes || listPlaceholders(filled).length > 0) return null;
  const target = node.name;
  return {
    playbook,
    node: target,
    claim: filled.claim,
    probe: { call, faultWhen: filled.probe.faultWhen },
    difference: filled.probe.difference,
    changes: changes.filter((change) => change !== null),
    // Changes are written out, so that a playbook that has only changes can be accepted without a restart.
    steps: changes.map((change, at) =>
      change
        ? { kind: 'change', describe: describeChange(change, target), change, target }
        : { kind: 'action', action: `${name}/${at + 1}`, target },
    ),
  };
}
