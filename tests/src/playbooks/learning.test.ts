import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { acceptPlaybook, listDrafts } from '../../../app/cli/playbook-drafts.js';
import type { Change } from '../../../src/domain/changes/change.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { updateHypotheses } from '../../../src/domain/diagnosis/hypotheses.js';
import type { Probe } from '../../../src/domain/diagnosis/probe.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { PastProposal, ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { buildDiffCall, buildFactCall, type Difference } from '../../../src/domain/drift/comparison.js';
import type { NodeRecovery } from '../../../src/domain/drift/recovery.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { openTicket, type Ticket } from '../../../src/domain/ticket/ticket.js';
import { planRepeat } from '../../../src/drift/rules/repeat.js';
import { contributePlaybooks } from '../../../src/playbooks/actions.js';
import { draftPlaybook } from '../../../src/playbooks/draft.js';
import { getPlaybookFolder, readProbedPlaybooks, saveDraft } from '../../../src/playbooks/folder.js';
import { tryPlaybooksFirst } from '../../../src/reasoner/playbooks-first.js';
import { extendService } from '../../../src/subject/definition.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import { findAction } from '../../../src/subject/plan.js';
import { createMockScreen } from '../../app/cli/mock-screen.js';
import { definePlugin } from '../../support/diagnosis.js';
import { firstAttempt } from '../../support/first-attempt.js';
import { buildReasonerResult, evidence, ticketInput, violation } from '../../workflows/ticket-double.js';
import { comparisonWith } from '../drift/comparisons.js';
import { editedFile, ownEvent, RULE, recoveredNode, SQUATTER } from '../drift/recovered-node.js';
import { buildReasonerInput, hypothesis } from '../reasoner/claude/fixtures.js';

const node = (n: number, part: Partial<SubjectNode> = {}): SubjectNode => ({
  name: `db-${n}`,
  role: 'db',
  parameters: { host: `kv${n}`, unit: `db-700${n}.service`, address: `10.0.0.${n}:700${n}`, port: `700${n}` },
  ...part,
});
const subject = definePlugin({ nodes: (state: unknown) => state as SubjectNode[] });
const NODES = [node(1), node(2), node(3, { role: 'arbiter' })];

const grep = (n: number): Call => ({ kind: 'shell', host: `kv${n}`, command: `grep limit /srv/db-700${n}/db.conf` });
const SHELL_PROBE: Probe = { call: grep(1), faultWhen: { result: 'contains', text: 'limit 1' } };
const edit = (n: number, text = 'limit 100'): Change => ({
  kind: 'edit-file',
  path: `/srv/db-700${n}/db.conf`,
  edits: [{ old: 'limit 1', new: text }],
});
const changedFile = (n: number, current: string): Difference => ({
  kind: 'file',
  name: `/srv/db-700${n}/db.conf`,
  healthy: '3 lines',
  current: '3 lines',
  basis: 'snapshot',
  hunks: [{ line: 2, healthy: ['limit 100'], current: [current] }],
});
const FACT_PROBE: Probe = {
  call: buildFactCall('db-1', changedFile(1, '')),
  faultWhen: { result: 'contains', text: 'differs' },
};

let home: string;
let modelCalls: number;
let service: typeof subject;
const warnings: string[] = [];
const warn = (why: string) => warnings.push(why);
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'medic-learning-'));
  writeFileSync(join(home, 'medic.yaml'), 'version: 1\n');
  modelCalls = 0;
  service = subject;
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

/** Builds evidence whose whole body is stored in its `head` field. */
const found = (n: number, call: Call | null, body: unknown): Evidence =>
  evidence(evidenceId(n), {
    call,
    host: call ? 'host' : 'picture',
    exit: call?.kind === 'http' ? 200 : 0,
    head: typeof body === 'string' ? body : JSON.stringify(body),
  });

interface Repair extends Partial<Pick<PastProposal, 'probe' | 'playbook'>> {
  readonly change?: Change;
  readonly claim?: string;
}

/** Drafts a playbook from a ticket that repaired db-1. */
async function learn({ change = edit(1), claim = 'the limit of db-1 is too low', ...part }: Repair = {}) {
  const { filing, admission } = ticketInput();
  const cause = { class: 'limit-too-low', target: 'db-1' };
  const restart: Change = { kind: 'control-unit', unit: 'db-7001.service', operation: 'restart' };
  const changes = [change, restart].map(
    (one) => ({ kind: 'change', describe: '', change: one, target: 'db-1' }) as const,
  );
  const ticket: Ticket = {
    ...openTicket(filing, admission),
    phase: 'resolved',
    hypotheses: [hypothesis(1, { cause, claim })],
    evidence: [found(1, null, NODES), found(2, buildDiffCall('db-1'), { differences: [changedFile(1, 'limit 1')] })],
    proposals: [
      {
        number: 1,
        title: '',
        cause,
        ruling: 'needs-approval',
        end: 'ran',
        note: '',
        probe: SHELL_PROBE,
        changes,
        ...part,
      },
    ],
  };
  const draft = await draftPlaybook(ticket, { subject, type: 'service', readBody: async ({ head }) => head });
  return draft && { ...draft, ...(await saveDraft(getPlaybookFolder(home), draft)) };
}

async function learnAndAccept(repair?: Repair): Promise<void> {
  const draft = await learn(repair);
  if (draft?.kind !== 'draft') throw new Error(`no draft: ${draft?.note}`);
  await acceptPlaybook(draft.name, { home, config: join(home, 'medic.yaml') }, createMockScreen().screen);
}

/**
 * Runs one investigation round of a ticket about `target`. The learned playbooks are tried first, and a mock model is
 * the fallback.
 */
function runTurn(target: string, results: readonly Evidence[], part: Partial<ReasonerInput> = {}, nodes = NODES) {
  const model = {
    name: 'claude',
    async reason() {
      modelCalls += 1;
      return { ...buildReasonerResult({ kind: 'escalate', why: 'asked the model' }, false), hypotheses: [] };
    },
  };
  const load = () => readProbedPlaybooks(getPlaybookFolder(home), warn);
  const all = [found(1, null, nodes), ...results];
  return tryPlaybooksFirst(model, { subject: service, load, warn }).reason(
    buildReasonerInput({ violations: [violation('process-running', target)], evidence: all, ...part }),
    { body: async (id) => all.find((one) => one.id === id)?.head ?? '', attempt: firstAttempt() },
  );
}

describe('a verified repair', () => {
  it('becomes a draft that names no node, and that is not used until it is accepted', async () => {
    const draft = await learn();
    expect(draft?.note).toMatch(/medic playbook accept limit-too-low-[0-9a-f]{6}/);
    expect(readFileSync(draft?.file ?? '', 'utf8')).not.toMatch(/db-1|kv1|7001/);
    const { screen, out } = createMockScreen();
    await listDrafts({ home, config: join(home, 'medic.yaml') }, screen);
    expect(out().join('\n')).toContain('"limit 1" to "limit 100"');
    await runTurn('db-2', [found(2, grep(2), 'limit 1')]);
    expect(modelCalls).toBe(1);
  });

  it('is drafted only once, and not if it came from a playbook', async () => {
    await learnAndAccept();
    expect(await learn()).toMatchObject({ file: null, note: expect.stringContaining('already exists') });
    expect(await learn({ playbook: 'ours' })).toBeNull();
  });
});

describe('an accepted playbook', () => {
  it('repairs the same fault on another node without a model call', async () => {
    await learnAndAccept();
    expect((await runTurn('db-2', [])).nextStep).toMatchObject({ kind: 'look', calls: [grep(2)] });
    const { nextStep, hypotheses } = await runTurn('db-2', [found(2, grep(2), 'limit 1')]);
    expect(hypotheses).toMatchObject([{ claim: 'the limit of db-2 is too low', confidence: 0.97, for: ['e2'] }]);
    expect(nextStep).toMatchObject({
      proposal: {
        cause: { class: 'limit-too-low', target: 'db-2' },
        probe: { call: grep(2) },
        steps: [{ change: edit(2) }, { change: { kind: 'control-unit', operation: 'restart' }, target: 'db-2' }],
      },
    });
    expect(modelCalls).toBe(0);
  });

  it.each<[string, string, Evidence[], Partial<ReasonerInput>]>([
    ['its probe shows no fault', 'db-2', [found(2, grep(2), 'limit 50')], {}],
    ['its probe got no response', 'db-2', [{ ...found(2, grep(2), 'limit 1'), exit: null }], {}],
    ['the node has another role', 'db-3', [], {}],
    [
      'the node was stopped on purpose',
      'db-2',
      [],
      { expected: [{ kind: 'planned-stop', target: 'db-2', reason: '' }] },
    ],
  ])('leaves the ticket to the model or rules if %s', async (...[, target, results, part]) => {
    await learnAndAccept();
    expect(await runTurn(target, results, part)).toMatchObject({ nextStep: { kind: 'escalate' }, hypotheses: [] });
  });

  it('is not proposed again after it was rolled back, and the confidence in its cause is lowered', async () => {
    await learnAndAccept();
    const results = [found(2, grep(2), 'limit 1')];
    const { hypotheses } = await runTurn('db-2', results);
    const { hypotheses: listed } = updateHypotheses([], hypotheses, { turn: 1, known: new Set([evidenceId(2)]) });
    const cause = { class: 'limit-too-low', target: 'db-2' };
    const proposals = [{ number: 1, title: '', cause, ruling: null, end: 'undone', note: '' } as const];
    expect(await runTurn('db-2', results, { hypotheses: listed, proposals })).toMatchObject({
      nextStep: { kind: 'escalate' },
      hypotheses: [{ cause, confidence: 0.3 }],
    });
  });

  it('is recognised as tried by its name, even after its claim was edited', async () => {
    await learnAndAccept();
    const results = [found(2, grep(2), 'limit 1')];
    const { hypotheses } = await runTurn('db-2', results);
    const reworded = hypotheses.map((one) => ({ ...one, claim: 'other words', because: 'other words' }));
    const { hypotheses: listed } = updateHypotheses([], reworded, { turn: 1, known: new Set([evidenceId(2)]) });
    expect(await runTurn('db-2', results, { hypotheses: listed })).toMatchObject({
      nextStep: { kind: 'escalate' },
      hypotheses: [{ confidence: 0.3 }],
    });
  });

  it('loses confidence once in a ticket from a release, whose hypothesis does not name the playbook', async () => {
    await learnAndAccept();
    const results = [found(2, grep(2), 'limit 1')];
    const [{ playbook, ...released }] = (await runTurn('db-2', results)).hypotheses;
    const context = { turn: 1, known: new Set([evidenceId(2)]) };
    const { hypotheses: listed } = updateHypotheses([], [released], context);
    const proposals = [
      { number: 1, title: '', cause: released.cause, playbook, ruling: null, end: 'undone', note: '' } as const,
    ];
    const { hypotheses } = await runTurn('db-2', results, { hypotheses: listed, proposals });
    expect(hypotheses).toMatchObject([{ confidence: 0.3 }]);
    const raisedByModel = updateHypotheses(listed, [...hypotheses, released], context).hypotheses;
    expect((await runTurn('db-2', results, { hypotheses: raisedByModel, proposals })).hypotheses).toEqual([]);
  });

  it('can mix commands with changes, but runs only the commands that Medic loaded when it started', async () => {
    await learnAndAccept();
    const read = async () => (await readProbedPlaybooks(getPlaybookFolder(home), warn))[0];
    const { file, name } = await read();
    appendFileSync(file, '  - check: nc -z localhost {{port}}\n');
    const results = [found(2, grep(2), 'limit 1')];
    expect((await runTurn('db-2', results)).nextStep.kind).toBe('escalate');
    expect(warnings.at(-1)).toContain(name);

    service = extendService(subject, contributePlaybooks([{ playbook: await read() }], subject));
    expect((await runTurn('db-2', results)).nextStep).toMatchObject({
      proposal: { steps: [{ change: edit(2) }, { kind: 'change' }, { action: `${name}/3`, target: 'db-2' }] },
    });
    const check = findAction(service, `${name}/3`);
    expect(check.call('db-2', NODES)).toEqual({ kind: 'shell', host: 'kv2', command: 'nc -z localhost 7002' });
    expect(check.requiresApproval(NODES, 'db-2', 0)).not.toBeNull();
    expect(service.playbooks).toEqual([]);

    appendFileSync(file, '# edited\n');
    expect((await runTurn('db-2', results)).nextStep.kind).toBe('escalate');
  });

  it('that probes a fact applies to the same change of the file, and to no other', async () => {
    await learnAndAccept({ probe: FACT_PROBE });
    const compare = (current: string) => [found(2, buildDiffCall('db-2'), { differences: [changedFile(2, current)] })];
    expect((await runTurn('db-2', compare('limit 1'))).nextStep).toMatchObject({
      proposal: { probe: { call: buildFactCall('db-2', changedFile(2, '')) } },
    });
    expect((await runTurn('db-2', compare('limit 200'))).nextStep.kind).toBe('escalate');
  });

  it('that probes a fact ignores an unrelated edit elsewhere in the file', async () => {
    await learnAndAccept({ probe: FACT_PROBE });
    const fault = changedFile(2, 'limit 1');
    const hunks = [...(fault.hunks ?? []), { line: 9, healthy: [], current: ['# reviewed'] }];
    const comparison = found(2, buildDiffCall('db-2'), { differences: [{ ...fault, hunks }] });
    expect((await runTurn('db-2', [comparison])).nextStep.kind).toBe('propose');
  });

  it('still works when another file in the folder is not valid', async () => {
    await learnAndAccept();
    writeFileSync(join(getPlaybookFolder(home), 'broken.yaml'), 'version: 1\n');
    expect((await runTurn('db-2', [found(2, grep(2), 'limit 1')])).nextStep.kind).toBe('propose');
    expect(warnings.at(-1)).toContain('broken.yaml');
  });
});

describe('an observed recovery', () => {
  const FIX = { differences: [editedFile('limit 1', 'limit 150')], restarts: [ownEvent('reload')] };
  const compare = (...differences: Difference[]) => [found(2, buildDiffCall('db-1'), comparisonWith({ differences }))];

  async function observe(part: Partial<NodeRecovery>, during = [editedFile('limit 1', 'limit 100')]) {
    const { filing, admission } = ticketInput();
    const opened = openTicket(filing, admission);
    const node = recoveredNode({ ...part, service: opened.subject });
    const recovery = { at: '', nodes: [node.recovery], steps: planRepeat(opened.subject, [node]) };
    const ticket = {
      ...opened,
      violations: [{ ...violation('up'), target: 'db-1' }],
      recovery,
      evidence: [found(1, null, NODES), ...compare(...during)],
    };
    const draft = await draftPlaybook(ticket, { subject, type: 'service', readBody: async ({ head }) => head });
    if (draft) await saveDraft(getPlaybookFolder(home), draft);
    const name = draft?.kind === 'draft' ? draft.name : '';
    const accept = () => acceptPlaybook(name, { home, config: join(home, 'medic.yaml') }, createMockScreen().screen);
    return { draft, ticket, accept };
  }

  it('is marked as observed, and is not used until it is accepted', async () => {
    const { ticket, accept } = await observe(FIX);
    expect((await runTurn('db-1', compare(...FIX.differences))).nextStep.kind).toBe('escalate');
    await accept();
    expect(await readProbedPlaybooks(getPlaybookFolder(home), warn)).toMatchObject([{ observedIn: ticket.id }]);
  });

  it.each(['limit 100', 'limit 150'])('is proposed when the fault returns to a node that had %s', async (healthy) => {
    await (await observe(FIX)).accept();
    expect((await runTurn('db-1', compare(editedFile('limit 1', healthy)))).nextStep).toMatchObject({
      proposal: {
        probe: { call: { path: expect.stringMatching(/&faulty=limit%201$/) } },
        steps: [{ change: { edits: [{ old: 'limit 1', new: 'limit 150' }] } }, { change: { name: 'reload' } }],
      },
    });
    expect(modelCalls).toBe(0);
  });

  it.each<[string, Difference]>([
    ['another value', editedFile('limit 10', 'limit 150')],
    ['another line', editedFile('port 1', 'port 2')],
    ['a firewall rule', RULE],
    ['a value with which the node was healthy', { ...editedFile('limit 1', 'limit 150'), wasHealthyWith: true }],
    ['an edit that is marked as deliberate', editedFile('# do not revert\nlimit 1', 'limit 150')],
  ])('is not proposed for %s', async (_, difference) => {
    await (await observe(FIX)).accept();
    expect((await runTurn('db-1', compare(difference))).nextStep.kind).toBe('escalate');
  });

  it.each<[string, Difference, Difference]>([
    ['a firewall rule', RULE, { ...RULE, name: '-t filter -A INPUT -j DROP' }],
    ['a deleted line', editedFile('a 1', 'a 1\nb 2'), editedFile('a 1', 'a 1\nc 3')],
  ])('recognises %s, and no other', async (_, fault, other) => {
    await (await observe({ differences: [fault] }, [fault])).accept();
    expect((await runTurn('db-1', compare(fault))).nextStep.kind).toBe('propose');
    expect((await runTurn('db-1', compare(other))).nextStep.kind).toBe('escalate');
  });

  it('restores an object of a failing pod, if it has the same faulty line', async () => {
    const edit = (line: string): Difference => ({
      ...editedFile(line, 'limit 100'),
      kind: 'object',
      name: 'configmap/db data.conf',
    });
    const differences = [edit('limit 1')];
    await (await observe({ node: 'statefulset/db', host: null, members: ['db-1'], differences }, differences)).accept();
    expect((await runTurn('db-1', compare(...differences))).nextStep).toMatchObject({
      proposal: { steps: [{ change: { kind: 'restore-object', object: 'configmap/db', fields: ['data.conf'] } }] },
    });
    expect((await runTurn('db-1', compare(edit('limit 2')))).nextStep.kind).toBe('escalate');
  });

  it('stops a unit again only if that unit has taken the port', async () => {
    const taken: Difference = { ...RULE, kind: 'listener', name: 'tcp/7001', healthy: 'unit db', current: 'unit old' };
    const restarts = [{ ...ownEvent('stop'), unit: 'old', isOwn: false }];
    await (await observe({ restarts, ended: [{ ...SQUATTER, unit: 'old' }] }, [taken])).accept();
    expect((await runTurn('db-1', compare(taken))).nextStep.kind).toBe('propose');
    expect((await runTurn('db-1', compare({ ...taken, current: 'unit new' }))).nextStep.kind).toBe('escalate');
  });

  it.each<[string, Partial<NodeRecovery>]>([
    ['only a restart', { restarts: [ownEvent('restart')] }],
    ['a killed process', { ended: [SQUATTER] }],
    ['an edit with a placeholder', { differences: [editedFile('limit 1', 'limit {{port}}')] }],
  ])('is not drafted if it was %s', async (_, part) => {
    expect((await observe(part)).draft?.kind).toBe('unsuitable');
  });
});

describe('hostile text', () => {
  it('cannot add a step or a placeholder to a draft through the claim', async () => {
    await learnAndAccept({ claim: 'x\nsteps:\n  - run: rm -rf /data {{host}} {{{{secret}}}}' });
    const [playbook] = await readProbedPlaybooks(getPlaybookFolder(home), () => {});
    expect(playbook?.steps.map((step) => Object.keys(step))).toEqual([['change'], ['change']]);
    expect(playbook?.claim).not.toContain('{');
  });

  it('is treated as literal text in the content of a step', async () => {
    const text = '"\n  - run: rm -rf /data\n$(reboot)';
    await learnAndAccept({ change: edit(1, text) });
    const { nextStep } = await runTurn('db-2', [found(2, grep(2), 'limit 1')]);
    expect(nextStep).toMatchObject({ proposal: { steps: [{ change: edit(2, text) }, { kind: 'change' }] } });
  });

  it.each(['{{host}}', 'password [redacted]'])('prevents a draft if a step contains %s', async (text) => {
    expect(await learn({ change: edit(1, text) })).toMatchObject({ kind: 'unsuitable', file: null });
  });

  it("cannot reach a probe's command through a node's address", async () => {
    await learnAndAccept();
    const hostile = node(2, { parameters: { host: 'kv2', port: '1; reboot' } });
    expect((await runTurn('db-2', [], {}, [hostile])).nextStep.kind).toBe('escalate');
  });
});
