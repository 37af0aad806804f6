import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { getChangeFacts } from '../../../src/changes/verify-step.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import { buildRollbackStep } from '../../../src/domain/ticket/undo.js';

/** Steps as version 0.2 built them: one for each script that has changed since, and two for scripts that have not. */
const STEPS: Step[] = JSON.parse(
  readFileSync(new URL('../../fixtures/changes/steps-0.2.json', import.meta.url), 'utf8'),
);

const isAccepted = (step: Step) =>
  getChangeFacts({ subject: { nodes: () => [] }, hosts: new Map() }, {}, step, step.change).isDerived;

describe.each(STEPS)('the step "$describe" from version 0.2', (step) => {
  const withCommand = (command: string) => ({ ...step, call: { ...step.call, command } });

  it('can still run and be rolled back', () => {
    expect(isAccepted(step)).toBe(true);
    expect(isAccepted(buildRollbackStep(step, step.inverse))).toBe(true);
  });

  it('is refused if its script was altered', () => {
    const { command } = step.call;
    expect(isAccepted(withCommand(`${command}; reboot`))).toBe(false);
    expect(isAccepted(withCommand(command.replace('umask 077', 'umask 000')))).toBe(false);
    expect(isAccepted(withCommand(command.replace('0123456789ab', 'ba9876543210')))).toBe(false);
  });
});
