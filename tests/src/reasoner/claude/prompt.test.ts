import { describe, expect, it } from '@jest/globals';
import { contentFiles } from '../../../../app/config/content.js';
import { withBuiltInPlaybooks } from '../../../../app/config/playbooks.js';
import { currentPrompt, type LiveClaudeDeps } from '../../../../app/worker/claude.js';
import { ESTATE_API } from '../../../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../../../src/domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../../../../src/domain/drift/comparison.js';
import { ticketId } from '../../../../src/domain/ids.js';
import { isQuestion } from '../../../../src/domain/ticket/inquiry.js';
import { renderReasonerInput } from '../../../../src/reasoner/claude/input-text.js';
import { buildPrompt, type Prompt } from '../../../../src/reasoner/claude/prompt.js';
import { findTopics } from '../../../../src/reasoner/claude/topics.js';
import { rollBack } from '../../../../src/source/roll-back.js';
import { extendService } from '../../../../src/subject/definition.js';
import { SUBJECT_TYPES } from '../../../../subjects/registry.js';
import { contributePods } from '../../../../subjects/shared/pods/contribution.js';
import type { WithPods } from '../../../../subjects/shared/pods/state.js';
import { AGENT, buildQueryEvidence, buildReasonerInput, CATALOGUE } from './fixtures.js';

const LAMPS = { name: 'lamps', modes: [], upstream: [], actions: [], promptContext: '' };

const build = (subject: Partial<LiveClaudeDeps['subject']>, hosts: string[], asksQuestion = false) =>
  currentPrompt({ files: contentFiles(), subject: { ...LAMPS, ...subject }, hosts }, asksQuestion);

const listTools = ({ tools }: Prompt) => tools.map(({ name }) => name);

/** Returns all the instructions that a turn has, if its node's comparison is as given. */
async function instruct(prompt: Prompt, comparison: object = {}, input: Partial<ReasonerInput> = {}, state = '{}') {
  const evidence = [buildQueryEvidence(2, { call: buildDiffCall('lamp-1') }), ...(input.evidence ?? [])];
  const diff = JSON.stringify({ snapshotAt: 'then', differences: [], errors: [], notChecked: [], ...comparison });
  const topics = await findTopics(buildReasonerInput({ ...input, evidence }), {
    catalogue: prompt.catalogue,
    body: async (id) => (id === 'e1' ? state : diff),
    listSuspects: () => [],
  });
  return [...prompt.system.map(({ text }) => text), ...prompt.listGuides(topics)].join('\n');
}

const listChanges = (text: string) => [...text.matchAll(/^\{kind=([\w-]+)/gm)].map(([, kind]) => kind);

describe('the instructions', () => {
  it('describe the changes that the evidence points to, and all that can run from the second turn', async () => {
    const prompt = await build({}, ['hall']);
    const quiet = await instruct(prompt);
    expect(listChanges(quiet)).toContain('control-unit');
    expect(quiet).not.toMatch(/kind=(edit-file|network|mount|set-owner)|iptables-save|docker top|<!--/);
    expect(await instruct(prompt, { differences: [{ kind: 'nftables' }] })).toMatch(
      /drop rules.*kind=network|kind=network.*drop rules/s,
    );
    expect(listChanges(await instruct(prompt, { errors: [{ text: 'Permission denied' }] }))).toContain('set-owner');
    expect(listChanges(await instruct(prompt, { snapshotAt: null }))).toContain('edit-file');
    const later = listChanges(await instruct(prompt, {}, { turn: 2 }));
    expect(later).toEqual(expect.arrayContaining(['edit-file', 'network', 'mount', 'set-owner', 'set-process-limit']));
    expect(later.join()).not.toMatch(/patch-object|run-statement|set-container/);
  });

  it("have no steps for hosts on a pod's ticket, until it has looked at one", async () => {
    const prompt = await build({ assessPodEffect: () => ({}) as never }, []);
    const own = await instruct(prompt, {}, { turn: 2 });
    expect(listChanges(own)).toContain('patch-object');
    expect(own).not.toMatch(/kind=(control-unit|edit-file)|sudo|Argo CD/);
    const evidence = [buildQueryEvidence(3)];
    expect(listChanges(await instruct(prompt, {}, { turn: 2, evidence }))).toContain('edit-file');
    expect(await instruct(prompt, {}, {}, '{"managedBy":"Flux Kustomization shop"}')).toContain('fix is in Git');
  });

  it("have steps for Kubernetes on a host's ticket only once it has compared a workload", async () => {
    const prompt = await build({}, ['hall']);
    const evidence = [buildQueryEvidence(3, { call: buildDiffCall('db-1'), service: 'db' })];
    const list = async (host: string | null) => listChanges(await instruct(prompt, { host }, { turn: 2, evidence }));
    expect(await list('db-1')).not.toContain('patch-object');
    expect(await list(null)).toContain('patch-object');
  });

  it.each([
    ['open("/etc/lamp.conf") failed', true],
    ['2027/01/01 lost http://hall:80/status', false],
  ])('describe changes to files without a comparison only if a path is known: %s', async (head, isDescribed) => {
    const prompt = await build({}, ['hall']);
    const input = buildReasonerInput({ evidence: [buildQueryEvidence(2, { head })] });
    const topics = await findTopics(input, { ...prompt, body: async () => '{}', listSuspects: () => [] });
    expect(listChanges(prompt.listGuides(topics).join('\n')).includes('edit-file')).toBe(isDescribed);
  });

  it.each<[string, object, Partial<ReasonerInput>]>([
    ['NOT CARRIED OUT', {}, { refusals: ['not a read'] }],
    ['control-unit start', {}, { expected: [{ kind: 'planned-stop', target: 'lamp-1', reason: '' }] }],
    ['OTHER OPEN TICKETS', {}, { others: [{ ticket: ticketId('lamps', 3), target: 'lamp-2' }] }],
    ['on every node that has it', { differences: [{ kind: 'setting' }] }, {}],
  ])('mention "%s" only where it applies', async (text, comparison, input) => {
    const prompt = await build({}, ['hall']);
    expect(await instruct(prompt)).not.toContain(text);
    expect(await instruct(prompt, comparison, input)).toContain(text);
  });

  it('refer to no refusal after a plan that ran, and give the paths of the knowledge API', async () => {
    const cause = { class: 'burnt-out', target: 'lamp-1' };
    const proposals = [{ number: 1, title: 'change it', cause, ruling: null, end: 'ran', note: '' } as const];
    const text = await instruct(await build({}, ['hall']), {}, { proposals });
    expect(text).not.toContain('NOT CARRIED OUT');
    expect(text).toContain('/search?q=');
  });

  it('name no step of a ticket while the queries of a question are running', () => {
    const { id, at } = buildQueryEvidence(2);
    const input = buildReasonerInput({
      ticket: ticketId('lamps', 900_001),
      hints: [{ by: 'ana', text: 'why?', at }],
      running: [{ id, call: buildDiffCall('lamp-1') }],
    });
    const { instructions } = renderReasonerInput(input, { detail: 'lines', seenUpTo: 0 });
    expect(instructions).toContain('still running');
    expect(instructions).not.toMatch(/propose|conclude|escalate/i);
  });

  it("stay within the hosts' access level", async () => {
    const list = async (stepAccess: 'read' | 'restart') =>
      listChanges(await instruct(await build({ stepAccess }, ['hall']), {}, { turn: 2 }));
    expect([await list('read'), await list('restart')]).toEqual([[], ['control-unit']]);
    expect(listTools(await build({ stepAccess: 'read' }, ['hall']))).not.toContain('propose');
  });

  it("do not say that no host can be queried if a neighbour's can", async () => {
    expect((await build({}, [])).text).toContain('No host can be queried');
    expect((await build({ tools: [ESTATE_API] }, [])).text).not.toContain('No host can be queried');
  });

  it("keep a user's own passages and comments", () => {
    const text = '<!-- todo -->\nalways\n<!-- hosts -->\non hosts\n<!-- end -->\nlast';
    const render = (reaches: typeof CATALOGUE.reaches) =>
      buildPrompt({ system: { name: 'system', version: 1, text }, agent: AGENT, catalogue: { ...CATALOGUE, reaches } })
        .system[0]?.text;
    expect(render(['hosts'])).toBe('<!-- todo -->\nalways\non hosts\nlast');
    expect(render([])).toBe('<!-- todo -->\nalways\nlast');
  });
});

describe.each(SUBJECT_TYPES.map((type) => [type.name, type] as const))('the prompt for %s', (name, type) => {
  it('describes every action, and has no passage with an unknown condition', async () => {
    const own = await withBuiltInPlaybooks(await type.describe(), name);
    const pods = contributePods(own, () => ({}) as WithPods);
    const subject = extendService<unknown, WithPods>(own, pods, { name: 'source', actions: [rollBack as never] });
    const { catalogue, text } = await build(subject, ['hall']);
    expect(catalogue.actions.length).toBeGreaterThan(0);
    for (const action of catalogue.actions) {
      expect(action).toMatchObject({ title: expect.stringMatching(/\w+ \w+/) });
      expect(text).toContain(JSON.stringify(`${action.name}: ${action.title}`).slice(1, -1));
    }
    expect(text).not.toContain('<!--');
  });

  it('offers no action on a host if the nodes are pods', async () => {
    const own = await type.describe();
    const pods = contributePods(own, () => ({}) as WithPods);
    const prompt = await build(extendService<unknown, WithPods>(own, pods), []);
    const text = await instruct(prompt, { host: null }, { turn: 2 });
    expect(text).toContain('- restart-pod:');
    expect(text).not.toMatch(/^- (start-|resume-process|delete-|move-file|put-back)|Start a node|only start it/m);
  });

  it('has nothing about plans with a question', async () => {
    const prompt = await build(await withBuiltInPlaybooks(await type.describe(), name), ['hall'], true);
    expect(listTools(prompt)).toEqual(['read_evidence', 'look', 'wait', 'answer']);
    expect(await instruct(prompt, {}, { turn: 2 })).not.toMatch(/propose|approver|kind=|Actions for|escalate/i);
  });
});

it('takes an answer as the last step of a question, which is an inquiry with a hint', async () => {
  const { toolbox } = await build({}, [], true);
  expect(toolbox.parseCall('answer', { answer: 'the bulb' })).toMatchObject({
    step: { kind: 'escalate', why: 'the bulb' },
  });
  const hints = [{ by: 'ana', text: 'why?', at: buildReasonerInput().at }];
  const [inquiry, ticket] = [ticketId('lamps', 900_001), ticketId('lamps', 1)];
  const inputs = [
    { ticket: inquiry, hints },
    { ticket: inquiry, hints: [] },
    { ticket, hints },
  ];
  expect(inputs.map(isQuestion)).toEqual([true, false, false]);
});
