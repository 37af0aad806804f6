import { describeChange } from '../../src/domain/changes/describe.js';
import { describeCondition } from '../../src/domain/diagnosis/probe.js';
import { escapeControls } from '../../src/domain/text/plain-text.js';
import type { ProbedPlaybook } from '../../src/playbooks/probed.js';

/**
 * Describes a playbook that has a probe (a read-only query that tests for its fault). Says when the playbook can be
 * used and what it changes, including any text that it writes.
 */
export function describeProbedPlaybook({ claim, cures, roles, probe, steps }: ProbedPlaybook): string[] {
  const { query, faultWhen, difference } = probe;
  const quote = (text: string | null) => (text === null ? 'absent' : JSON.stringify(text));
  const changes = steps.flatMap(({ change }) => change ?? []);
  return [
    `cause: ${cures.join(', ')}${claim ? `: ${claim}` : ''}`,
    `applies to: ${roles ? `nodes with the role ${roles.join(' or ')}` : 'any node'}`,
    `probe: \`${query}\` ${describeCondition(faultWhen)}`,
    ...(difference
      ? [`applies only if the probed item is ${quote(difference.current)} instead of ${quote(difference.healthy)}`]
      : []),
    ...changes.flatMap((change, at) => [
      `${at + 1}. ${describeChange(change)}`,
      ...(change.kind === 'edit-file' ? change.edits.map((edit) => `   ${quote(edit.old)} to ${quote(edit.new)}`) : []),
      ...(change.kind === 'create-file' ? [`   ${quote(change.content)}`] : []),
    ]),
  ].map(escapeControls);
}
