import type { PlaybookDefinition, PlaybookStep } from '../../src/config/playbook.js';
import { describeChange } from '../../src/domain/changes/describe.js';
import { describeCondition } from '../../src/domain/diagnosis/probe.js';
import { escapeControls } from '../../src/domain/text/plain-text.js';
import type { DifferenceValues } from '../../src/playbooks/probed.js';

const quote = (text: string | null) => (text === null ? 'absent' : JSON.stringify(text));

export const describePlaybook = (playbook: PlaybookDefinition): string[] =>
  [...describeProbe(playbook), ...playbook.steps.flatMap((step, at) => describeStep(step, at + 1))].map(escapeControls);

function describeProbe({ claim, cures, roles, probe, observedIn }: PlaybookDefinition): string[] {
  if (!probe) return [];
  const { query, faultWhen, difference } = probe;
  return [
    ...(observedIn ? [`observed in ${observedIn}, not verified`] : []),
    `cause: ${cures.join(', ')}${claim ? `: ${claim}` : ''}`,
    `applies to: ${roles ? `nodes with the role ${roles.join(' or ')}` : 'any node'}`,
    `probe: \`${query}\` ${describeCondition(faultWhen)}`,
    ...(difference ? [`applies only if the probed item ${describeDifference(difference)}`] : []),
  ];
}

const describeDifference = ({ healthy, current }: DifferenceValues): string =>
  healthy === undefined ? `has changed to ${quote(current)}` : `is ${quote(current)} instead of ${quote(healthy)}`;

function describeStep(
  { check, run, play, action, describe = 'action', change }: PlaybookStep,
  number: number,
): string[] {
  if (check !== undefined) return `${number}. check: ${check}`.split('\n');
  if (!change) return `${number}. ${describe}: ${run ?? action ?? `ansible-playbook ${play}`}`.split('\n');
  return [
    `${number}. ${describeChange(change)}`,
    ...(change.kind === 'edit-file' ? change.edits.map((edit) => `   ${quote(edit.old)} to ${quote(edit.new)}`) : []),
    ...(change.kind === 'create-file' ? [`   ${quote(change.content)}`] : []),
  ];
}
