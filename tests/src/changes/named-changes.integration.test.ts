import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';
import { contributePlaybooks } from '../../../src/playbooks/actions.js';
import { loadPlaybook } from '../../../src/playbooks/load.js';
import { type ChangeAction, defineAction, getTargetItem } from '../../../src/subject/action.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';
import { buildPlaybookYaml } from '../playbooks/folder.js';

let top: string;
let target: string;
const at = (path: string) => join(top, 'host', path);

beforeEach(() => {
  top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-named-')));
  mkdirSync(at('data'), { recursive: true });
  for (const file of ['core.1', 'db.conf', 'data/core.2']) writeFileSync(at(file), 'port = 1\n', { mode: 0o644 });
  target = `db-1 ${at('core.1')}`;
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const setAside: ChangeAction<unknown> = {
  name: 'set-aside',
  cures: ['disk-full'],
  precondition: (_, one) => ({
    verdict: /core/.test(one) && existsSync(getTargetItem(one)) ? 'yes' : 'no',
    reason: '',
  }),
  changes: [
    (one) => ({ kind: 'move', path: getTargetItem(one) }),
    () => ({ kind: 'set-mode', path: at('db.conf'), mode: '0600' }),
  ],
};
const allow = (action: string, sha256?: string) => ({
  action,
  sha256,
  agent: 'agent',
  max: { times: 2, per: 'target', withinMs: 3_600_000 },
});
const draft = (action: string, on = target) => ({ kind: 'action', action, target: on });
const getMode = () => statSync(at('db.conf')).mode & 0o777;

function createRunner(subject = {}, { quorum = {}, knowsData = true, ...options } = {}) {
  const control = { sudo: false, manager: 'systemd', dataDirs: knowsData ? [at('data')] : undefined };
  const context = createHostContext(
    { ...createLocalHost({ name: 'h', path: '/usr/bin:/bin' }), control },
    () => quorum,
  );
  return createChangeRunner(
    { ...context, subject: { ...context.subject, actions: [setAside], ...subject } },
    { home: join(top, 'home'), preApproved: [allow('set-aside')], ...options },
  );
}

describe('an action that is made of typed changes', () => {
  it('runs and is rolled back under its pre-approval', async () => {
    const runner = createRunner();
    const plan = await runner.judgeDrafts([draft('set-aside')]);
    expect(plan).toMatchObject({
      ruling: { kind: 'pre-approved' },
      rate: { times: 2 },
      drafts: [draft('set-aside'), draft('set-aside/2')],
      proposal: { steps: [{ action: 'set-aside', target, change: { node: 'db-1' } }, { action: 'set-aside/2' }] },
    });
    expect((await runner.judgeDrafts(plan.drafts)).proposal.steps).toHaveLength(2);
    for (const index of [0, 1]) expect(await runner.act(plan, index)).toMatchObject({ outcome: 'ok' });
    expect([existsSync(at('core.1')), getMode()]).toEqual([false, 0o600]);
    await runner.undo(plan);
    expect([existsSync(at('core.1')), getMode()]).toEqual([true, 0o644]);
  });

  const sharedHost = ['db-1', 'db-2'].map((name) => ({ name, role: 'node', parameters: { host: 'h' } }));
  it.each([
    ['policy does not list it', {}, { preApproved: [] }, 'needs-approval'],
    ['it has reached its rate limit', {}, { recentRuns: 2 }, 'needs-approval'],
    ['it asks for approval', { actions: [{ ...setAside, requiresApproval: () => 'ask' }] }, {}, 'needs-approval'],
    ['another member shares the host', { nodes: () => sharedHost }, {}, 'needs-approval'],
    ['the cluster state is unreadable', {}, { quorum: { gap: 'no answer' } }, 'unproven'],
  ])('is not pre-approved if %s', async (...[, subject, options, kind]) => {
    expect((await createRunner(subject, options).judgeDrafts([draft('set-aside')])).ruling.kind).toBe(kind);
  });

  it.each([
    ['its precondition fails', 'db.conf', 'MEDIC_POLICY_PRECONDITION'],
    ['it would move data', 'data/core.2', 'MEDIC_POLICY_FORBIDDEN'],
  ])('is forbidden if %s', async (_, file, code) => {
    const { ruling } = await createRunner().judgeDrafts([draft('set-aside', `db-1 ${at(file)}`)]);
    expect(ruling).toMatchObject({ kind: 'forbidden', code });
  });

  it.each([
    [undefined, 'forbidden'],
    [true, 'pre-approved'],
  ])('with rulesOutData %s is %s while the data directories are unknown', async (rulesOutData, kind) => {
    const runner = createRunner({ actions: [{ ...setAside, rulesOutData }] }, { knowsData: false });
    expect((await runner.judgeDrafts([draft('set-aside')])).ruling.kind).toBe(kind);
  });

  it('does not run once its pre-approval has been withdrawn', async () => {
    const plan = await createRunner().judgeDrafts([draft('set-aside')]);
    expect(await createRunner({}, { preApproved: [] }).act(plan)).toMatchObject({ outcome: 'refused' });
    expect(existsSync(at('core.1'))).toBe(true);
  });

  it('offers its second step alone only as the rest of a plan', async () => {
    const runner = createRunner();
    const rest = [draft('set-aside/2')];
    expect((await runner.judgeDrafts(rest)).ruling).toMatchObject({ kind: 'forbidden', code: 'MEDIC_POLICY_SCOPE' });
    const plan = await runner.judgeDrafts([draft('set-aside')]);
    await runner.act(plan);
    const applied = [plan.proposal.steps[0].change];
    expect((await runner.judgeDrafts(rest, { applied })).ruling.kind).toBe('pre-approved');
  });

  it('does not lend its pre-approval to the same change written out', async () => {
    expect((await createRunner().judge({ kind: 'move', path: at('core.1') })).ruling.kind).toBe('needs-approval');
  });

  it.each([
    ['pre-approved', () => [allow('set-aside')]],
    ['needs-approval', () => []],
  ])('still runs and rolls back a stored %s plan from when it was a command', async (kind, getPolicy) => {
    const move = (from: string, to: string) => ({ kind: 'shell', host: 'h', command: `mv -n ${at(from)} ${at(to)}` });
    const released = defineAction({
      name: 'set-aside',
      cures: [],
      describe: () => 'move it',
      precondition: setAside.precondition,
      call: () => move('core.1', 'held'),
      inverse: () => ({ kind: 'restore', describe: 'move it back', call: move('held', 'core.1') }),
    });
    const mutation = { kind: 'mutate', influence: { touches: ['db-1'], takesAway: [] }, reversible: true };
    const commandClassifiers = [{ program: 'mv', classify: () => mutation }];
    const options = { preApproved: getPolicy() };
    const plan = await createRunner({ commandClassifiers, actions: [released] }, options).judgeDrafts([
      draft('set-aside'),
    ]);
    expect(plan.ruling.kind).toBe(kind);

    const upgraded = createRunner({ commandClassifiers }, options);
    expect(await upgraded.act(plan)).toMatchObject({ outcome: 'ok' });
    expect(await upgraded.settle(plan)).toMatchObject({ done: 'yes' });
    expect(await upgraded.undoStep(plan)).toMatchObject({ outcome: 'ok' });
    expect([existsSync(at('core.1')), existsSync(at('held'))]).toEqual([true, false]);
  });
});

describe('a playbook without a probe', () => {
  async function install(steps: string, getHash = (sha256: string) => sha256) {
    writeFileSync(join(top, 'tidy.yaml'), buildPlaybookYaml(steps));
    const playbook = await loadPlaybook(join(top, 'tidy.yaml'));
    const service = { name: 'db', actions: [], modes: [], getParameters: () => ({ host: 'h' }) };
    const { actions, playbooks } = contributePlaybooks([{ playbook }], service);
    const runner = createRunner({ actions, playbooks }, { preApproved: [allow('tidy', getHash(playbook.sha256))] });
    return { runner, plan: await runner.judgeDrafts([draft('tidy', 'db-1')]) };
  }
  const edit = () =>
    `- change: {kind: edit-file, path: ${at('db.conf')}, edits: [{old: port = 1, new: "name = {{target}}"}]}`;

  it('can mix typed changes with commands, and be pre-approved by its hash', async () => {
    const { runner, plan } = await install(`- check: test -f ${at('db.conf')}\n${edit()}`);
    expect(plan.ruling.kind).toBe('pre-approved');
    expect(await runner.act(plan, 1)).toMatchObject({ outcome: 'ok' });
    expect(readFileSync(at('db.conf'), 'utf8')).toBe('name = db-1\n');
    await runner.undo(plan);
    expect(readFileSync(at('db.conf'), 'utf8')).toBe('port = 1\n');
  });

  it('needs approval for a change once its hash differs', async () => {
    expect((await install(edit(), () => '0'.repeat(12))).plan.ruling.kind).toBe('needs-approval');
  });

  it('needs two approvers for a change that adds code, even if it is pre-approved', async () => {
    const { plan } = await install(
      `- change: {kind: create-file, path: ${at('run.sh')}, content: "#!/bin/sh\\nid\\n", owner: "root:root", mode: "0755"}`,
    );
    expect(plan).toMatchObject({ ruling: { kind: 'needs-approval' }, need: { people: 2 } });
  });

  it('is refused if a value in a change is unknown', async () => {
    const { plan } = await install('- change: {kind: move, path: "/srv/{{unit}}"}');
    expect(plan).toMatchObject({ ruling: { kind: 'forbidden' }, proposal: { steps: [] } });
  });
});
