/*
 * To pin a new release, run its `buildHostStep` on the `change` of each step in the latest fixture, and on one for each
 * variant that it added. Save the steps as a new fixture, and add the version to RELEASES. Once a script changes, the
 * first test prints the entries to add to src/changes/scripts/released-digests.ts.
 */
import { describe, expect, it } from '@jest/globals';
import { buildApplyCall, splitApplyCommand } from '../../../src/changes/commands.js';
import { hashFixedText, nameVariant } from '../../../src/changes/released-scripts.js';
import { getChangeFacts } from '../../../src/changes/verify-step.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import { redact } from '../../../src/domain/text/redact.js';
import { buildRollbackStep } from '../../../src/domain/ticket/undo.js';
import { RELEASES, readReleasedSteps, withCommand, withScriptOf } from './released-steps.js';

const isAccepted = (step: Step) =>
  getChangeFacts({ subject: { nodes: () => [] }, hosts: new Map() }, {}, step, step.change).isDerived;

const listAccepted = (steps: Step[]) => steps.filter(isAccepted).map((step) => step.describe);

describe.each(RELEASES)('a step that version %s prepared', (version) => {
  const steps = readReleasedSteps(version);
  const hash = ({ change, call }: Step) => hashFixedText(change, call.command, version);

  it('can still run', () => {
    const refused = steps.filter((step) => !isAccepted(step));
    expect(Object.fromEntries(refused.map((step) => [nameVariant(step.change), hash(step)]))).toEqual({});
  });

  it('can still be rolled back', () => {
    const rollbacks = steps.flatMap((step) =>
      step.inverse.kind === 'restore' ? buildRollbackStep(step, step.inverse) : [],
    );
    expect(listAccepted(rollbacks)).toEqual(rollbacks.map((step) => step.describe));
  });

  it.each<[string, (command: string) => string]>([
    ['a command after it', (command) => `${command}; reboot`],
    ['a command before it', (command) => `reboot; ${command}`],
    ['an altered script', (command) => command.replace('umask 077', 'umask 000')],
    ['an altered variable', (command) => command.replace('0123456789ab', 'ba9876543210')],
    ['an added variable', (command) => command.replace('\nexport LC_ALL', '\nPATH=/tmp$&')],
    ['another action', (command) => command.replace(/medic-change apply(\n\))?$/, 'medic-change timer$1')],
  ])('is refused with %s', (_, alter) => {
    expect(listAccepted(steps.map((step) => withCommand(step, alter(step.call.command))))).toEqual([]);
  });

  it('is refused on another host', () => {
    expect(listAccepted(steps.map((step) => ({ ...step, call: { ...step.call, host: 'other' } })))).toEqual([]);
  });

  it('is refused with the script of another change', () => {
    const byScript = [...new Map(steps.map((step) => [hash(step), step])).values()];
    const swapped = byScript.flatMap((step) =>
      byScript.filter((other) => other !== step).map((other) => withScriptOf(step, other, version)),
    );
    expect(listAccepted(swapped)).toEqual([]);
  });
});

describe('a step of the latest release', () => {
  const steps = readReleasedSteps(RELEASES.at(-1));

  it('is refused without the variables that identify its file, which only version 0.2 lacked', () => {
    const stripped = steps
      .filter(({ change }) => change.site.identity)
      .map((step) => {
        const [full, short] = [true, false].map((hasIdentity) => splitApplyCommand(step.change, hasIdentity).start);
        return withCommand(step, short + step.call.command.slice(full.length));
      });
    expect(stripped).not.toEqual([]);
    expect(listAccepted(stripped)).toEqual([]);
  });

  it("has nothing that would be refused as a secret if it is built with today's script", () => {
    for (const { change } of steps) {
      const { command } = buildApplyCall(change);
      expect(redact(command, { known: [] }).text).toBe(command);
    }
  });
});
