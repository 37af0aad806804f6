import { ChangeSchema } from '../changes/schema.js';
import type { PlaybookDefinition, PlaybookProbe } from '../config/playbook.js';
import type { Change } from '../domain/changes/change.js';
import type { Probe } from '../domain/diagnosis/probe.js';
import { parseQuery } from '../domain/diagnosis/query.js';
import type { Difference } from '../domain/drift/comparison.js';
import type { SubjectNode } from '../subject/members.js';
import { fillPlaceholders, isName, listPlaceholders, resolveParameters } from './fill.js';

/**
 * A playbook with a probe, which is a query that shows whether the playbook's fault is present. All of its steps are
 * structured changes, such as file edits (see docs/changes.md).
 */
export type ProbedPlaybook = PlaybookDefinition & { readonly probe: PlaybookProbe };

export const isProbed = <T extends PlaybookDefinition>(playbook: T): playbook is T & ProbedPlaybook =>
  playbook.probe !== undefined;

/** The healthy value and the faulty value of a node property, such as a setting. */
export type DifferenceValues = NonNullable<PlaybookProbe['difference']>;

/**
 * Returns the healthy and current values of a node property that has changed. For a file, these are the lines that
 * differ. If the repair in `changes` edits only some of those lines, the rest are left out as unrelated to the fault.
 */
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

/** A playbook with one node's values in place of its placeholders. */
export interface FilledPlaybook {
  readonly playbook: ProbedPlaybook;
  readonly node: string;
  readonly claim: string;
  readonly probe: Probe;
  readonly difference: DifferenceValues | undefined;
  readonly changes: readonly Change[];
}

/**
 * Replaces a playbook's placeholders with a node's values. Returns `null` if the playbook does not apply to the node's
 * role, or if a value is unknown or invalid.
 */
export function fillPlaybook(playbook: ProbedPlaybook, node: SubjectNode): FilledPlaybook | null {
  // Accept an unknown role, because the role of a node that is down may not be available.
  if (playbook.roles && node.role !== 'unknown' && !playbook.roles.includes(node.role)) return null;
  // Drop values that are not plain names. They come from the service, and could otherwise inject shell syntax.
  const facts = Object.entries({ ...node.parameters, target: node.name }).filter(([, value]) => isName(value));
  const resolved = resolveParameters(playbook.parameters, Object.fromEntries(facts));
  if ('missing' in resolved) return null;
  const { probe, steps, claim = playbook.title } = playbook;
  const filled = mapStrings({ probe, steps, claim }, (text) => fillPlaceholders(text, resolved.values));
  const call = parseQuery(filled.probe.query);
  const changes = ChangeSchema.array().safeParse(filled.steps.map(({ change }) => change));
  if (!call || !changes.success || listPlaceholders(JSON.stringify(filled)).length > 0) return null;
  const { faultWhen, difference } = filled.probe;
  return {
    playbook,
    node: node.name,
    claim: filled.claim,
    probe: { call, faultWhen },
    difference,
    changes: changes.data,
  };
}

/** Returns a copy of JSON data with each string replaced. `key` is the name of the string's field. */
export const mapStrings = <T>(data: T, replace: (text: string, key: string) => string): T =>
  JSON.parse(JSON.stringify(data), (key, value: unknown) => (typeof value === 'string' ? replace(value, key) : value));
