import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runCommandLine } from '../../app/cli/command-line.js';
import { runDecideCommand } from '../../app/cli/decide.js';
import { openInstance } from '../../app/instance/process/instance.js';
import { getTicketSubject, ticketWorkflowId } from '../../src/domain/ids.js';
import { getDispatcherId, MESSAGES } from '../../workflows/contract.js';
import { createMockScreen } from '../app/cli/mock-screen.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import {
  type AllActivities,
  createActivityCalls,
  createMockActivities,
  ticketInput,
  violation,
} from './ticket-double.js';
import { queryStatus, type TicketHandle, waitForPhase } from './ticket-run.js';

const temporal = withTemporal();
/**
 * The task queue that all workers in this file share. `medic tickets` queries every ticket workflow and dispatcher
 * workflow, including those of earlier tests, so the current worker must be able to answer for all of them.
 */
const QUEUE = 'verbs';
const withWorker = (activities: AllActivities, work: () => Promise<void>) =>
  temporal.withWorker(activities, work, { queue: QUEUE });

/** Creates a home directory for an instance that uses the test's Temporal server. */
function createInstanceHome(): string {
  const home = createTemporaryFolder();
  const { address } = temporal;
  const facts = { address, namespace: temporal.namespace, taskQueuePrefix: 'test' };
  openInstance({ home }).publish({ ...facts, ports: {}, processes: {} });
  return home;
}

/** Runs a CLI command as if its output were piped. */
async function medic(home: string, ...argv: readonly string[]) {
  const { screen, out, err } = createMockScreen();
  const code = await runCommandLine([...argv, '--home', home], screen);
  return { code, out: out(), err: err() };
}

const writePlanFile = (home: string, name: string, step: object): string => {
  const file = join(home, name);
  writeFileSync(file, JSON.stringify({ steps: [step] }));
  return file;
};

it('lets an operator view the approval card, amend the plan, take over the ticket and hand it back', async () => {
  const home = createInstanceHome();
  const input = ticketInput();
  const id = input.filing.id;
  const authorArgs = ['--by', 'ana', '--reason', 'rather so'];
  const activities = createMockActivities(createActivityCalls(), { ruling: 'needs-approval' });
  const { judge } = activities;
  activities.judge = async (evaluationInput) => {
    const evaluation = await judge(evaluationInput);
    const forbiddenDecision = { kind: 'forbidden', reason: 'tikv-2 is down', code: 'MEDIC_POLICY_QUORUM' } as const;
    return evaluationInput.drafts.some(({ target }) => target === 'tikv-3')
      ? { ...evaluation, ruling: forbiddenDecision }
      : evaluation;
  };
  await withWorker(activities, async () => {
    const started = { workflowId: ticketWorkflowId(id), taskQueue: QUEUE, args: [input] };
    const ticket = (await temporal.client.workflow.start('ticket', started)) as TicketHandle;
    await waitForPhase(ticket, 'awaiting-approval');
    const card = await medic(home, 'decide', id);
    expect(card.code).toBe(8);
    expect(card.out[1]).toBe('PROPOSAL #1  start the store tikv-2');
    expect(card.err).toContain(`./medic approve ${id} --reason TEXT --home ${home}`);

    const bad = writePlanFile(home, 'bad.json', {
      describe: 'stop',
      target: 'tikv-3',
      host: 'lab',
      command: 'labctl stop tikv-3',
    });
    expect(await medic(home, 'amend', id, '--file', bad, ...authorArgs)).toEqual({
      code: 5,
      out: [],
      err: [
        'MEDIC_POLICY_QUORUM  plan #2 forbidden MEDIC_POLICY_QUORUM: tikv-2 is down; plan #1 is pending again. Restore the impaired member first.',
      ],
    });

    await waitForPhase(ticket, 'awaiting-approval');
    const lines = ['e 2', 't', 'mine'];
    const { screen, out } = createMockScreen({ columns: 80 });
    const dialogue = { ask: async () => lines.shift() ?? null };
    expect(await runDecideCommand(id, { home, by: 'ana' }, screen, dialogue)).toBe(0);
    expect(out().slice(-2)).toEqual(['seen', `${id} take sent`]);
    await waitForPhase(ticket, 'escalated');
    await until('who has it', async () => {
      const listed = await medic(home, 'tickets');
      return listed.out.some((line) => line.includes('ana, who took over')) || undefined;
    });
    expect(await medic(home, 'decide', id)).toMatchObject({
      code: 1,
      err: [expect.stringContaining('MEDIC_DECIDE_NOTHING_PENDING')],
    });
    expect((await medic(home, 'hint', id, 'yours again', '--by', 'ana')).code).toBe(0);

    await waitForPhase(ticket, 'awaiting-approval');
    const { pending } = await queryStatus(ticket);
    const good = writePlanFile(home, 'good.json', { action: 'resume-process', target: 'tikv-2' });
    const amended = await medic(home, 'amend', id, '--file', good, '--approve', ...authorArgs);
    const next = (pending?.proposal.number ?? 0) + 1;
    expect(amended).toEqual({
      code: 0,
      out: [`${id} #${next} needs-approval: the double says needs-approval`, `${id} #${next} approve: accepted`],
      err: [],
    });
    expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
  });
});

it('starts, lists and ends a maintenance window, and mentions it in the ticket list', async () => {
  const home = createInstanceHome();
  const subject = `${getTicketSubject(ticketInput().filing.id)}-kept`;
  const at = ['--subject', subject, '--by', 'ana'];
  const hour = ['--for', '1h', '--reason', 'kernel upgrade'];
  await withWorker(createMockActivities(createActivityCalls()), async () => {
    const report = (seq: number, active: readonly object[]) =>
      temporal.client.workflow.signalWithStart('desk', {
        workflowId: getDispatcherId(subject),
        taskQueue: QUEUE,
        args: [{ subject, firstNumber: 1, recurrenceMs: 600_000 }],
        signal: MESSAGES.report,
        signalArgs: [{ subject, watch: 'w', seq, at: new Date().toISOString(), active, suspect: [], judged: [] }],
      });
    await report(1, []);
    expect(await medic(home, 'maintenance', '--target', 'tikv-9', ...hour, ...at)).toMatchObject({
      code: 1,
      err: [
        `MEDIC_MAINTENANCE_TARGET  ${subject} has no target named tikv-9; valid targets: tikv-2, tikv-3. Use one of the listed names, or --all.`,
      ],
    });
    const begun = await medic(home, 'maintenance', '--target', 'tikv-2', ...hour, ...at);
    expect(begun).toMatchObject({ code: 0, out: [expect.stringMatching(`^${subject} m1 on tikv-2 until 20`)] });
    await report(2, [violation('store-up')]);
    // A new workflow takes a moment to appear in Temporal's workflow list, so repeat the command until its output has
    // the expected text.
    const shown = (expectedText: string, ...commandArgs: readonly string[]) =>
      until(expectedText, async () => {
        const { out, err } = await medic(home, ...commandArgs);
        return [...out, ...err].some((line) => line.includes(expectedText)) || undefined;
      });
    await shown(`\t${subject}\ttikv-2\t`, 'maintenance', 'list');
    await shown('\tana\tkernel upgrade\tstore-up tikv-2', 'maintenance', 'list');
    await shown(`${subject} maintenance m1 on tikv-2`, 'tickets');
    expect(await medic(home, 'maintenance', 'end', 'm7', ...at)).toMatchObject({
      code: 1,
      err: [expect.stringMatching(/^MEDIC_MAINTENANCE_UNKNOWN {2}there is no open maintenance window m7\. ./)],
    });
    expect(await medic(home, 'maintenance', 'end', 'm1', ...at)).toMatchObject({
      code: 0,
      out: [`${subject} m1 has ended; 1 check still failing, so tickets will be opened`],
    });
    expect((await medic(home, 'maintenance', '--all', ...hour, '--subject', 'nobody')).err[0]).toBe(
      'MEDIC_SUBJECT_UNKNOWN  no service named nobody is monitored here. Use a name listed under `services` in medic.yaml, or `tikv` for the lab.',
    );
  });
});
