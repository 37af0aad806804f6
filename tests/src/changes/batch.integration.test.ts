import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { buildBatch } from '../../../src/changes/batch.js';
import { buildHostStep } from '../../../src/changes/step.js';
import { listFollowers } from '../../../src/domain/approval/batch.js';
import { createLocalHost } from '../../../src/host/local.js';
import { defineAction, getTargetItem } from '../../../src/subject/action.js';
import type { PolicyEvaluation } from '../../../workflows/activity-contract.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';
import { until } from '../../support/until.js';

let top: string;
let sent: string[];
const at = (name: string) => join(top, 'host', name);
const read = (name: string) => readFileSync(at(name), 'utf8');
const getPath = () => `${top}:/usr/bin:/bin`;

const RULES = Array.from({ length: 12 }, (_, n) => `-A INPUT -s 192.0.2.${n}/32 -j DROP`);
const KEPT = '-A INPUT -i lo -j ACCEPT\n';
const CHAIN = `${RULES.join('\n')}\n${KEPT}`;

/** A mock firewall keeps one chain in a file. `hook` runs before each change, with the change in $line. */
beforeEach(() => {
  top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-batch-')));
  sent = [];
  mkdirSync(at('data'), { recursive: true });
  for (const [name, text] of Object.entries({ chain: CHAIN, hook: '', calls: '' })) writeFileSync(at(name), text);
  const programs = {
    iptables: 'cat chain',
    'iptables-restore': 'read -r _; read -r line; cat > /dev/null; exec firewall $line',
    firewall: `line=$*; . ./hook; echo "$line" >> calls
if [ "$1" = -D ]; then sed -i "\\|^-A \${*:2}$|d" chain; else sed -i "$3i -A $2 \${*:4}" chain; fi`,
    // The real one would not pass the mocks on to the timer.
    'systemd-run': 'shift 2; setsid "$@" < /dev/null > /dev/null 2>&1 8>&- 9>&- &',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(top, name), `#!/bin/bash\ncd ${at('')}\n${text}\n`, { mode: 0o755 });
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const toCall = (command: string) => ({ kind: 'shell', host: 'h', command: `firewall ${command}` });
const hasRule = (target: string) => read('chain').includes(getTargetItem(target));
const unblock = defineAction({
  name: 'unblock',
  cures: [],
  describe: (target) => `delete ${target}`,
  canFollow: () => true,
  precondition: (_, target) => ({ verdict: hasRule(target) ? 'yes' : 'no', reason: 'the chain' }),
  call: (target) => toCall(getTargetItem(target).replace('-A', '-D')),
  inverse: (_, target) => ({
    kind: 'restore',
    describe: 'put it back',
    call: toCall(getTargetItem(target).replace('-A INPUT', '-I INPUT 1')),
  }),
  isDone: (_, target) => ({ verdict: hasRule(target) ? 'no' : 'yes', reason: 'the chain' }),
});

function createRunner(action = unblock) {
  const local = createLocalHost({ name: 'h', path: getPath() });
  const context = createHostContext({
    ...local,
    control: { sudo: false, manager: 'systemd', dataDirs: [at('data')] },
    run(request, signal) {
      sent.push(request.command);
      return local.run(request, signal);
    },
  });
  const mutation = { kind: 'mutate', influence: { touches: ['db-1'], takesAway: [] }, reversible: true };
  const subject = {
    ...context.subject,
    actions: [action],
    commandClassifiers: [{ program: 'firewall', classify: () => mutation }],
  };
  return createChangeRunner({ ...context, subject }, { home: join(top, 'home') });
}

const toChange = (rule: string, operation = 'delete') => ({
  kind: 'network',
  table: 'iptables',
  operation,
  entry: `-t filter ${rule}`,
});
const TYPED = RULES.map((rule) => ({ kind: 'change', target: 'db-1', describe: '', change: toChange(rule) }));
const NAMED = RULES.map((rule) => ({ kind: 'action', action: 'unblock', target: `db-1 ${rule}` }));
const together = ({ proposal, steps }: PolicyEvaluation) => ({ followers: listFollowers(proposal.steps, steps, 0) });
const atFourthDeletion = (command: string) =>
  writeFileSync(at('hook'), `if [[ $line == -D*.3/32* ]]; then ${command}; fi`);

describe.each([
  ['typed changes', TYPED, 3],
  ['steps of an action', NAMED, 1],
])('twelve deletions as %s', (_, drafts, commandCount) => {
  async function propose() {
    const runner = createRunner();
    const plan = await runner.judgeDrafts(drafts);
    return {
      runner,
      plan,
      act: (part = together(plan)) => runner.act(plan, 0, undefined, part),
      settle: () => runner.settle(plan, 0, undefined, together(plan)),
    };
  }

  it('are decided one by one, run once in one command, and roll back to the same order', async () => {
    const { runner, plan, act, settle } = await propose();
    expect(plan.steps.map(({ ruling }) => ruling.kind)).toEqual(RULES.map(() => 'needs-approval'));
    expect(await act()).toMatchObject({ outcome: 'ok' });
    expect([read('chain'), sent.length]).toEqual([KEPT, commandCount]);
    expect(await settle()).toMatchObject({ done: 'yes' });
    await act();
    expect(read('calls').trim().split('\n')).toHaveLength(12);
    await runner.undo(plan);
    expect(read('chain')).toBe(CHAIN);
  });

  it('are all taken back if one fails', async () => {
    const { act, settle } = await propose();
    atFourthDeletion('exit 1');
    expect(await act()).toMatchObject({ outcome: 'failed', tail: expect.stringContaining('change 4 of 12') });
    expect(read('chain')).toBe(CHAIN);
    expect(await settle()).toMatchObject({ done: 'no' });
  });

  it('are uncertain after a kill half-way, and the ones that ran can be rolled back', async () => {
    const { runner, plan, act, settle } = await propose();
    atFourthDeletion('kill -KILL 0');
    expect(await act()).toMatchObject({ outcome: 'failed' });
    expect(read('chain')).toBe(`${RULES.slice(3).join('\n')}\n${KEPT}`);
    expect(await settle()).toMatchObject({ done: 'unknown' });
    await runner.undo(plan);
    expect(read('chain')).toBe(CHAIN);
  });

  it('do not run if a later one is not the approved step', async () => {
    const { plan, act } = await propose();
    expect(await act({ followers: together(plan).followers.slice(1) })).toMatchObject({ outcome: 'refused' });
    expect(read('calls')).toBe('');
  });
});

it.each([
  ['is never confirmed', ':', 4],
  ['outlasts its timer', 'until [ -L "$FOLDER/decision" ]; do sleep 0.1; done', 6],
])('restores the order of the rules if a batch %s', async (_, hook, count) => {
  const { proposal } = await createRunner().judgeDrafts(TYPED.slice(0, count));
  const steps = proposal.steps.map(({ change }) =>
    buildHostStep({ ...change, site: { ...change.site, confirmSeconds: 3 } }, 'db-1', []),
  );
  const { command, site } = buildBatch(steps, { host: 'h', journal: 'key', journalDir: '' });
  atFourthDeletion(hook);
  spawnSync('bash', ['-c', command], { env: { PATH: getPath(), FOLDER: site.folder } });
  await until('the timer has expired', () => existsSync(join(site.folder, 'expired')) || undefined, {
    deadlineMs: 30_000,
  });
  expect(read('calls')).toMatch(/^(-D.*\n){1,4}(-I.*\n){1,4}$/);
  expect(read('chain')).toBe(CHAIN);
});

it('names the step that the host rejects', async () => {
  const { ruling } = await createRunner().judge(
    ...[RULES[0], '-A INPUT -j DROP', RULES[1]].map((one) => toChange(one)),
  );
  expect(ruling).toMatchObject({ kind: 'forbidden', reason: expect.stringMatching(/^step 2 .*no such entry/) });
});

it('edits files together, also one file twice, and keeps their text as text', async () => {
  const text = `it's '\\'' $(touch ${at('ran')}) $& é`;
  for (const name of ['a.conf', 'b.conf']) writeFileSync(at(name), 'one\n');
  const edit = (name: string, old: string, to: string) => ({
    kind: 'edit-file',
    path: at(name),
    edits: [{ old, new: to }],
  });
  const runner = createRunner();
  const plan = await runner.judge(
    edit('a.conf', 'one', 'two'),
    edit('b.conf', 'one', text),
    edit('a.conf', 'two', 'three'),
  );
  expect(await runner.act(plan, 0, undefined, together(plan))).toMatchObject({ outcome: 'ok' });
  expect([read('a.conf'), read('b.conf'), existsSync(at('ran')), sent.length]).toEqual([
    'three\n',
    `${text}\n`,
    false,
    2,
  ]);
  await runner.undo(plan);
  expect([read('a.conf'), read('b.conf')]).toEqual(['one\n', 'one\n']);
});

it('splits changes that are too large for one command', async () => {
  const content = `${"it's long\n".repeat(400)}`;
  const owner = `${process.getuid()}:${process.getgid()}`;
  const runner = createRunner();
  const plan = await runner.judge(
    ...RULES.map((_, n) => ({ kind: 'create-file', path: at(`${n}.conf`), content, owner, mode: '0644' })),
  );
  const { length } = together(plan).followers;
  expect(length).toBeLessThan(11);
  expect(await runner.act(plan, 0, undefined, together(plan))).toMatchObject({ outcome: 'ok' });
  expect([read(`${length}.conf`), existsSync(at(`${length + 1}.conf`))]).toEqual([content, false]);
});

describe('steps that run alone', () => {
  it('include those that can cut a member off, even if they are sent together', async () => {
    const runner = createRunner();
    const plan = await runner.judge(...['tcp', 'udp'].map((one) => toChange(`-A INPUT -p ${one} -j DROP`, 'add')));
    expect([plan.ruling.kind, together(plan).followers]).toEqual(['needs-approval', []]);
    const followers = plan.proposal.steps.slice(1);
    expect(await runner.act(plan, 0, undefined, { followers })).toMatchObject({ outcome: 'refused' });
    expect(read('calls')).toBe('');
  });

  it('include those of an action that does not say otherwise', async () => {
    const plan = await createRunner({ ...unblock, canFollow: undefined }).judgeDrafts(NAMED);
    expect([plan.steps.length, together(plan).followers]).toEqual([12, []]);
  });
});
