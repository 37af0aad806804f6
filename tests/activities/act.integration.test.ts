import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createActActivities } from '../../activities/act.js';
import { createPolicyActivities } from '../../activities/evaluate-proposal.js';
import type { PolicyDecisionDeps } from '../../activities/policy-decision.js';
import { createSettleActivities } from '../../activities/settle.js';
import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import { MedicError } from '../../src/domain/errors.js';
import { proposalId, ticketId } from '../../src/domain/ids.js';
import { openFolder } from '../../src/evidence/folder.js';
import { createHttpJournal, type HttpJournal } from '../../src/host/http-journal.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import type { PolicyFile } from '../../src/policy/policy-file.js';
import type { HttpResult } from '../../src/subject/observer.js';
import type { ActionInput, ActionOutcome, PolicyEvaluation } from '../../workflows/activity-contract.js';
import { openTestChangeLog } from '../support/change-log.js';
import { EMPTY_SELF_SCOPE } from '../support/empty-self-scope.js';
import { until } from '../support/until.js';
import { createLampContext, type Lamp } from './lamp-subject.js';

const POLICY: PolicyFile = {
  version: 1,
  environment: 'lab',
  autonomy: 'playbooks',
  preApproved: ['switch-on', 'light'].map((action) => ({
    action,
    agent: 'keeper',
    max: { times: 2, per: 'target', withinMs: 3_600_000 },
  })),
};
const AGENT = {
  name: 'keeper',
  version: 1,
  sha256: 'x',
  subject: 'lamp',
  actions: ['switch-on', 'light'],
  looks: { apis: [], programs: [] },
  limits: { turns: 1, looks: 1, acts: 1, tokens: 1, usd: 1, wallMs: 1 },
  runbook: '',
};
const CAUSE = { class: 'lamp-dark', target: 'lamp' };
const PROBE = { call: { kind: 'shell', host: 'lamp', command: 'cat fuse' }, faultWhen: { result: 'succeeds' } };

let folder = '';
let lamp: Lamp;
let policy: PolicyFile;
let authority: PolicyDecisionDeps['authority'];
let recentRunCount = 0;
const countRuns = () =>
  existsSync(join(folder, 'ran')) ? readFileSync(join(folder, 'ran'), 'utf8').trim().split('\n').length : 0;
const listJournalEntries = () =>
  existsSync(join(folder, 'journal')) ? readdirSync(join(folder, 'journal')).filter((n) => n.startsWith('run')) : [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'medic-act-'));
  lamp = { on: false, serial: 's1' };
  policy = POLICY;
  authority = async () => EMPTY_AUTHORITY;
  recentRunCount = 0;
  httpCallCount = 0;
  httpResponder = async () => ({ status: 200, body: '"lit"\n', node: 'lamp' });
  writeFileSync(join(folder, 'switch'), `#!/bin/sh\necho "$@" >> ${join(folder, 'ran')}\necho switched\n`);
  chmodSync(join(folder, 'switch'), 0o755);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Answers HTTP calls to the mock service that the tests repair. `httpCallCount` counts the calls. */
let httpResponder: (call: HttpCall, signal?: AbortSignal) => Promise<HttpResult>;
let httpCallCount = 0;

function createTestContext(): ReturnType<typeof createLampContext> {
  const whole = createLampContext(lamp, folder);
  const http: typeof httpResponder = (call, signal) => {
    httpCallCount += 1;
    return httpResponder(call, signal);
  };
  return { ...whole, observer: { ...whole.observer, http } };
}

const deps = (): PolicyDecisionDeps & {
  subjectContexts: Map<string, ReturnType<typeof createLampContext>>;
  journalDir: string;
  httpJournal: HttpJournal;
  onPolicyDecision: () => void;
} => ({
  subjectContexts: new Map([['lamp', createTestContext()]]),
  dispatcher: { countRecentRuns: async () => recentRunCount },
  policy: async () => policy,
  agent: async () => AGENT,
  authority,
  self: EMPTY_SELF_SCOPE,
  now: Date.now,
  journalDir: join(folder, 'journal'),
  httpJournal: createHttpJournal({ objects: openFolder(folder), now: Date.now }),
  onPolicyDecision: () => {},
});

/** Runs `work` as a Temporal activity in the run `run-1`. */
const inActivity = <T>(work: () => Promise<T>): Promise<T> =>
  new MockActivityEnvironment({ workflowExecution: { workflowId: 'ticket/lamp/1', runId: 'run-1' } }).run(work);

const evaluateAction = (action = 'switch-on'): Promise<PolicyEvaluation> =>
  inActivity(() =>
    createPolicyActivities(deps()).judge({
      ticket: ticketId('lamp', 1),
      agent: 'keeper',
      phase: 'proposing',
      proposal: {
        id: proposalId('p1'),
        number: 1,
        at: 'now',
        turn: 1,
        title: 't',
        hypothesis: 'H1' as never,
        cause: CAUSE,
        evidence: [],
        effect: '',
        risk: '',
      },
      drafts: [{ kind: 'action', action, target: 'lamp' }],
    }),
  );

function buildActionInput(evaluation: PolicyEvaluation, part: Partial<ActionInput> = {}): ActionInput {
  const [plan] = evaluation.proposal.steps;
  if (!plan) throw new Error('the judged proposal has no step');
  return {
    ticket: ticketId('lamp', 1),
    proposal: proposalId('p1'),
    step: 1,
    try: 1,
    agent: 'keeper',
    cause: CAUSE,
    plan,
    lease: {
      run: 'run-1',
      ticket: ticketId('lamp', 1),
      target: 'lamp',
      until: new Date(Date.now() + 60_000).toISOString(),
    },
    basis: evaluation.basis,
    approvedBy: null,
    ...part,
  };
}
const act = (input: ActionInput): Promise<ActionOutcome> => inActivity(() => createActActivities(deps()).act(input));

describe('an action', () => {
  it('runs the command that policy approved and reports its outcome', async () => {
    expect(await act(buildActionInput(await evaluateAction()))).toEqual({
      outcome: 'ok',
      exit: 0,
      journal: 'run-1.p1.1.1',
      reason: 'exit 0',
      tail: 'switched',
    });
    expect(readFileSync(join(folder, 'ran'), 'utf8')).toBe('on lamp\n');
  });

  it('is logged as a change once, unless it is refused', async () => {
    const changeLog = openTestChangeLog();
    const input = buildActionInput(await evaluateAction());
    const late = { ...input, try: 2, lease: { ...input.lease, until: new Date().toISOString() } };
    for (const one of [input, input, late])
      await inActivity(() => createActActivities({ ...deps(), changeLog }).act(one));
    expect(await changeLog.listAll('unknown')).toMatchObject([
      { kind: 'repair', service: 'lamp', ticket: 'lamp/1', summary: `repair: ${input.plan.describe}` },
    ]);
  });

  it("masks the secrets of the host's other services in its output", async () => {
    const lampContext = createTestContext();
    const own = {
      ...lampContext,
      hostSettings: [...lampContext.hosts.keys()].map((name) => ({ name, address: 'a.test' })),
    };
    const subjectContexts = new Map(
      Object.entries({ lamp: own, fan: { ...own, readSecrets: async () => ['alpha-7f3k'] } }),
    );
    writeFileSync(join(folder, 'switch'), '#!/bin/sh\necho saw alpha-7f3k\n');
    const input = buildActionInput(await evaluateAction());
    const { tail } = await inActivity(() => createActActivities({ ...deps(), subjectContexts }).act(input));
    expect(tail).toMatch(/^saw (?!alpha)/);
  });

  it('returns the journaled result when repeated with the same key, without running again', async () => {
    const input = buildActionInput(await evaluateAction());
    const first = await act(input);
    expect(await act(input)).toEqual(first);
    expect(countRuns()).toBe(1);
  });

  it('treats a failing command as a result, not an error', async () => {
    writeFileSync(join(folder, 'switch'), '#!/bin/sh\necho no fuse >&2\nexit 3\n');
    expect(await act(buildActionInput(await evaluateAction()))).toMatchObject({
      outcome: 'failed',
      exit: 3,
      reason: 'exit 3',
      tail: 'no fuse',
    });
  });

  it('explains the fix when sudo asks for a password', async () => {
    writeFileSync(join(folder, 'switch'), '#!/bin/sh\necho "sudo: a password is required" >&2\nexit 1\n');
    const reason = 'exit 1: allow the user on that host to run this command with passwordless sudo';
    expect(await act(buildActionInput(await evaluateAction()))).toMatchObject({ outcome: 'failed', exit: 1, reason });
  });

  it.each<[string, () => Promise<ActionInput>, string | RegExp]>([
    [
      'the lease would expire before the command finishes',
      async () =>
        buildActionInput(await evaluateAction(), {
          lease: {
            run: 'r',
            ticket: ticketId('lamp', 1),
            target: 'lamp',
            until: new Date(Date.now() + 1_000).toISOString(),
          },
        }),
      /the ticket's permission to make changes expires in \d s/,
    ],
    [
      'the lamp was switched on in the meantime',
      async () => {
        const input = buildActionInput(await evaluateAction());
        lamp.on = true;
        return input;
      },
      /the policy decision is now forbidden: the lamp is on/,
    ],
    [
      'the lamp can no longer be observed',
      async () => {
        const input = buildActionInput(await evaluateAction());
        lamp.on = null;
        return input;
      },
      /the policy decision is now unproven/,
    ],
    [
      'the policy was changed to require approval',
      async () => {
        const input = buildActionInput(await evaluateAction());
        policy = { ...POLICY, autonomy: 'ask' };
        return input;
      },
      /the policy decision is now needs-approval/,
    ],
    [
      'other actions have used up the rate limit',
      async () => {
        const input = buildActionInput(await evaluateAction());
        recentRunCount = 2;
        return input;
      },
      /the policy decision is now needs-approval/,
    ],
    [
      'the lamp went out again soon after Medic switched it on',
      async () => {
        const input = buildActionInput(await evaluateAction());
        lamp.flickers = true;
        recentRunCount = 1;
        return input;
      },
      'the policy decision is now needs-approval: lamp went out again at once',
    ],
    [
      'the host is unknown',
      async () => {
        const input = buildActionInput(await evaluateAction());
        return { ...input, plan: { ...input.plan, call: { kind: 'shell', host: 'moon', command: 'switch on lamp' } } };
      },
      'no host named moon',
    ],
  ])('is refused without running when %s', async (_, prepare, expectedText) => {
    const outcome = await act(await prepare());
    expect(outcome.outcome).toBe('refused');
    expect(outcome.reason).toMatch(expectedText);
    expect(countRuns()).toBe(0);
    expect(listJournalEntries()).toEqual([]);
  });

  it('is refused with a list of changes when the target differs from the one that policy evaluated', async () => {
    const input = buildActionInput(await evaluateAction());
    lamp.serial = 's2';
    expect(await act(input)).toMatchObject({ outcome: 'refused', changes: ['serial: s1 -> s2'] });
    expect(countRuns()).toBe(0);
  });

  it.each([
    ['runs if its probe still shows the cause', { process: 'running, started 10:05' }, true, 'ok'],
    ['is refused if the probe does not', { process: 'running, started 10:05' }, false, 'refused'],
    ['is refused if the process is not running again', { process: 'stopped, started 10:05' }, true, 'refused'],
    ['is refused if something else has changed', { process: 'running, started 10:05', serial: 's2' }, true, 'refused'],
  ])('after a restart by someone else, %s', async (_, change, isShown, outcome) => {
    lamp.process = 'running, started 10:00';
    const input = buildActionInput(await evaluateAction(), { probe: PROBE });
    Object.assign(lamp, change);
    const { act } = createActActivities({ ...deps(), showsCause: async () => isShown });
    expect(await inActivity(() => act(input))).toMatchObject({ outcome });
    expect(countRuns()).toBe(outcome === 'ok' ? 1 : 0);
  });

  it('is refused if its target changes while the probe runs', async () => {
    lamp.process = 'running, started 10:00';
    const input = buildActionInput(await evaluateAction(), { probe: PROBE });
    lamp.process = 'running, started 10:05';
    const showsCause = async () => Boolean(Object.assign(lamp, { serial: 's2' }));
    expect(await inActivity(() => createActActivities({ ...deps(), showsCause }).act(input))).toMatchObject({
      changes: ['serial: s1 -> s2'],
    });
    expect(countRuns()).toBe(0);
  });

  it("runs with an operator's approval when policy requires one", async () => {
    policy = { ...POLICY, autonomy: 'ask' };
    const evaluation = await evaluateAction();
    expect(evaluation.ruling.kind).toBe('needs-approval');
    expect(await act(buildActionInput(evaluation))).toMatchObject({ outcome: 'refused' });
    expect(await act(buildActionInput(evaluation, { approvedBy: 'ana' }))).toMatchObject({ outcome: 'ok' });
  });

  it('treats an approval from an older workflow as unsigned, which is not enough outside the lab', async () => {
    policy = { ...POLICY, environment: 'prod', autonomy: 'ask' };
    expect(await act(buildActionInput(await evaluateAction(), { approvedBy: 'ana' }))).toMatchObject({
      outcome: 'refused',
      reason: expect.stringContaining('environment prod requires a signed approval'),
    });
    expect(countRuns()).toBe(0);
  });

  it('is refused for a service that medic.yaml sets to observe, and whenever medic.yaml is invalid', async () => {
    const input = buildActionInput(await evaluateAction(), { approvedBy: 'ana' });
    authority = async () => ({ ...EMPTY_AUTHORITY, autonomy: { lamp: 'observe' } });
    expect(await act(input)).toMatchObject({ outcome: 'refused', reason: expect.stringContaining('observe-only') });
    authority = () => Promise.reject(new MedicError('MEDIC_CONFIG_INVALID', 'medic.yaml:3:5  no'));
    expect(await act(input)).toMatchObject({
      outcome: 'refused',
      reason: 'the policy could not be evaluated: MEDIC_CONFIG_INVALID medic.yaml:3:5  no',
    });
    expect(countRuns()).toBe(0);
  });

  it('kills the command and reports a cancellation when aborted', async () => {
    writeFileSync(join(folder, 'switch'), `#!/bin/sh\nsleep 30\necho late >> ${join(folder, 'ran')}\n`);
    const input = buildActionInput(await evaluateAction());
    const env = new MockActivityEnvironment({ workflowExecution: { workflowId: 'ticket/lamp/1', runId: 'run-1' } });
    const running = env.run(() => createActActivities(deps()).act(input));
    const ended = running.then(
      () => 'done',
      (error: Error) => error.name,
    );
    await until('the command to be started', () =>
      existsSync(join(folder, 'journal', 'run-1.p1.1.1', 'started')) ? true : undefined,
    );
    env.cancel('CANCELLED');
    expect(await ended).toBe('CancelledFailure');
    const settled = await inActivity(() =>
      createSettleActivities(deps()).settle({
        ticket: ticketId('lamp', 1),
        proposal: proposalId('p1'),
        step: 1,
        try: 1,
        plan: input.plan,
      }),
    );
    expect(settled).toMatchObject({ entry: 'finished', done: 'no' });
    expect(countRuns()).toBe(0);
  });
});

describe('an HTTP action', () => {
  const evaluateHttpAction = () => evaluateAction('light');
  const settle = ({ ticket, proposal, plan }: ActionInput) =>
    inActivity(() => createSettleActivities(deps()).settle({ ticket, proposal, step: 1, try: 1, plan }));

  it('is sent once, and returns the journaled response when repeated', async () => {
    const input = buildActionInput(await evaluateHttpAction());
    const first = await act(input);
    expect(first).toEqual({ outcome: 'ok', exit: null, journal: 'run-1.p1.1.1', reason: 'HTTP 200', tail: '"lit"' });
    expect(await act(input)).toEqual(first);
    expect(httpCallCount).toBe(1);
  });

  it.each([
    [410, '[PD:core:ErrStoreRemoved]store 4 has been removed\n'],
    [500, 'no fuse'],
  ])('treats status %i as a result, with the response body', async (status, body) => {
    httpResponder = async () => ({ status, body, node: 'lamp' });
    expect(await act(buildActionInput(await evaluateHttpAction()))).toMatchObject({
      outcome: 'failed',
      reason: `HTTP ${status}`,
      tail: body.trim(),
    });
  });

  it('has an unknown outcome without a response, and is never resent', async () => {
    httpResponder = async () => ({ status: null, body: '', failure: 'no answer within 900 ms', node: 'lamp' });
    const input = buildActionInput(await evaluateHttpAction());
    await expect(act(input)).rejects.toThrow('run-1.p1.1.1: no answer within 900 ms');
    await expect(act(input)).rejects.toThrow('run-1.p1.1.1: no answer within 900 ms');
    expect(httpCallCount).toBe(1);
    expect(await settle(input)).toMatchObject({
      entry: 'finished',
      done: 'no',
      reason: 'the journal says the request ended with no answer within 900 ms; the lamp is off',
    });
  });

  it('is known to have had no effect when the connection was refused', async () => {
    httpResponder = async () => ({ status: null, body: '', failure: 'connection refused', sent: false, node: null });
    expect(await act(buildActionInput(await evaluateHttpAction()))).toMatchObject({
      outcome: 'refused',
      reason: 'nothing was sent: connection refused',
    });
  });

  it('is aborted at its deadline', async () => {
    httpResponder = untilAborted;
    const input = buildActionInput(await evaluateHttpAction());
    const short = { ...input, plan: { ...input.plan, timeoutMs: 50 } };
    await expect(act(short)).rejects.toThrow('run-1.p1.1.1: aborted');
  });

  it('stops on an abort and is reported as cancelled', async () => {
    httpResponder = untilAborted;
    const input = buildActionInput(await evaluateHttpAction());
    const env = new MockActivityEnvironment({ workflowExecution: { workflowId: 'ticket/lamp/1', runId: 'run-1' } });
    const ended = env
      .run(() => createActActivities(deps()).act(input))
      .then(
        () => 'done',
        (error: Error) => error.name,
      );
    await until('the call to be sent', () => (httpCallCount > 0 ? true : undefined));
    env.cancel('CANCELLED');
    expect(await ended).toBe('CancelledFailure');
    expect(await settle(input)).toMatchObject({ entry: 'finished', done: 'no' });
    expect(httpCallCount).toBe(1);
  });

  it('counts as never sent when the journal has no entry', async () => {
    expect(await settle(buildActionInput(await evaluateHttpAction()))).toMatchObject({
      entry: 'none',
      reason: 'the journal says the request was never sent; the lamp is off',
    });
  });

  const untilAborted = (_: HttpCall, signal?: AbortSignal): Promise<HttpResult> =>
    new Promise((resolve) => {
      const end = () => resolve({ status: null, body: '', failure: 'aborted', node: 'lamp' });
      signal?.addEventListener('abort', end);
    });
});

describe('determining the outcome of an action', () => {
  it('does not prevent an action from running if its outcome was checked before it started', async () => {
    const input = buildActionInput(await evaluateAction());
    const { ticket, proposal, plan } = input;
    await inActivity(() => createSettleActivities(deps()).settle({ ticket, proposal, step: 1, try: 1, plan }));
    expect(await act(input)).toMatchObject({ outcome: 'ok' });
  });

  it('takes a success in the journal as the effect of a command that is not a predefined action', async () => {
    const input = buildActionInput(await evaluateAction());
    const { ticket, proposal } = input;
    const plan = { ...input.plan, action: null };
    const settle = () =>
      inActivity(() => createSettleActivities(deps()).settle({ ticket, proposal, step: 1, try: 1, plan }));
    expect(await settle()).toMatchObject({ entry: 'none', done: 'unknown' });
    await act(input);
    expect(await settle()).toMatchObject({ entry: 'finished', exit: 0, done: 'yes' });
  });

  it('distinguishes a command that never started, and never will, from one that ran', async () => {
    const input = buildActionInput(await evaluateAction());
    const settle = (proposal = input.proposal, isGivenUp?: true) =>
      inActivity(() =>
        createSettleActivities(deps()).settle({
          ticket: input.ticket,
          proposal,
          step: 1,
          try: 1,
          plan: input.plan,
          ...(isGivenUp && { isGivenUp }),
        }),
      );
    expect(await settle(input.proposal, true)).toMatchObject({ entry: 'none' });
    expect(await settle()).toMatchObject({
      entry: 'none',
      done: 'no',
      reason: 'the journal says the command never started; the lamp is off',
    });
    expect(await act(input)).toMatchObject({ outcome: 'refused', reason: 'the step was abandoned before it started' });
    expect(countRuns()).toBe(0);
    const again = proposalId('judged-anew');
    await act({ ...input, proposal: again });
    lamp.on = true;
    expect(await settle(again)).toMatchObject({ entry: 'finished', exit: 0, done: 'yes' });
    expect(countRuns()).toBe(1);
  });
});

describe('policy evaluation', () => {
  it('refuses an action that is not in the catalogue', async () => {
    const evaluation = await evaluateAction('smash');
    expect(evaluation.ruling).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_SCOPE',
      reason: 'unknown action: smash',
    });
  });

  it('gives the same hash of the approval facts for ten decisions on an unchanged target', async () => {
    const hashes = new Set<string>();
    for (let i = 0; i < 10; i += 1) hashes.add((await evaluateAction()).basisHash);
    expect(hashes.size).toBe(1);
  });
});
