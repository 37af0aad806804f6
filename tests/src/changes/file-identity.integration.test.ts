import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Change } from '../../../src/domain/changes/change.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';

const OWNER = `${process.getuid()}:${process.getgid()}`;

let top = '';
let comparison: object | null = null;
let runner: ReturnType<typeof createChangeRunner>;
const at = (path: string) => join(top, 'host', path);
const sh = (script: string) => execFileSync('bash', ['-ec', script], { cwd: at(''), encoding: 'utf8' });
const listHost = () => sh(`find . -printf '%p %y %m %s %i %l\\n' | sort`);

beforeEach(() => {
  top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-identity-')));
  mkdirSync(at(''));
  sh(`mkdir -p conf data/db app spare tools; echo a | tee conf/db.toml data/db/1 app/log app/notes; ln -s db.toml conf/current
    printf '#!/bin/sh\\ntrue\\n' | tee app/run > spare/run; echo true > app/job; chmod 755 app/job spare/run`);
  comparison = null;
  const local = createLocalHost({ name: 'kv-1', path: `${at('tools')}:/usr/bin:/bin` });
  const context = createHostContext({ ...local, control: { sudo: false, manager: 'systemd', dataDirs: [at('data')] } });
  const http = async () => ({ status: comparison ? 200 : null, body: JSON.stringify(comparison), node: null });
  runner = createChangeRunner({ ...context, observer: { ...context.observer, http } }, { home: join(top, 'home') });
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const edit = (path: string, old = 'a', text = 'b'): Change => ({
  kind: 'edit-file',
  path: at(path),
  edits: [{ old, new: text }],
});
const move = (path: string, to?: string): Change => ({ kind: 'move', path: at(path), ...(to && { to: at(to) }) });
const setMode = (path: string, mode: string): Change => ({ kind: 'set-mode', path: at(path), mode });
const link = (path: string, to: string): Change => ({ kind: 'set-symlink', path: at(path), to });
const grant = (path: string): Change => ({ kind: 'grant-owner-access', path: at(path) });
const create = (path: string, mode = '644'): Change => ({
  kind: 'create-file',
  path: at(path),
  content: 'echo hi\n',
  owner: OWNER,
  mode,
});

describe('a file that is not the approved one', () => {
  it.each<[string, () => Change, string]>([
    ['a move of a recreated file', () => move('app/log'), 'rm app/log; echo a > app/log'],
    ['a move of a file that was rewritten in place', () => move('app/log'), 'echo wanted > app/log'],
    ['a move of a replaced folder', () => move('spare'), 'mv spare old; mkdir spare'],
    ['a move of a redirected link', () => move('conf/current'), 'ln -sfn other conf/current'],
    ['a new mode', () => setMode('app/log', '600'), 'cp -p app/log new; mv new app/log'],
    ['an edit', () => edit('app/notes'), 'cp app/notes new; chmod +x new; mv new app/notes'],
    ['a move of a file that has become data', () => move('app/log'), 'ln app/log data/db/2'],
  ])('stops %s', async (_, getChange, replace) => {
    const plan = await runner.judge(getChange());
    sh(replace);
    const before = listHost();
    expect((await runner.act(plan)).outcome).toBe('failed');
    expect(listHost()).toBe(before);
  });

  it('stops a later step, even if an earlier step has moved the file', async () => {
    const plan = await runner.judge(move('conf', 'etc'), setMode('etc/db.toml', '600'));
    sh('echo other > new; mv new conf/db.toml');
    expect([(await runner.act(plan, 0)).outcome, (await runner.act(plan, 1)).outcome]).toEqual(['ok', 'failed']);
  });

  it.each<[string, () => Change, string]>([
    ['a log that has grown', () => move('app/log'), 'seq 300000 >> app/log'],
    ['a data file that the service has rewritten', () => setMode('data/db/1', '600'), 'echo b > data/db/1'],
  ])('is not %s', async (_, getChange, write) => {
    const plan = await runner.judge(getChange());
    sh(write);
    expect((await runner.act(plan)).outcome).toBe('ok');
  });
});

describe('a rollback', () => {
  it.each<[string, () => Change, string]>([
    ['the moved file was replaced', () => move('app/log', 'app/old'), 'rm app/old; echo other > app/old'],
    ['another file has taken the place', () => move('app/log', 'app/old'), 'rm app/old; echo other > app/log'],
    [
      'a file has replaced the one whose mode was set',
      () => setMode('app/log', '600'),
      'install -m 600 app/job app/log',
    ],
    ['chmod has no effect', () => setMode('app/log', '600'), 'ln -s /bin/true tools/chmod'],
    ['chmod has no effect on a tree', () => grant('data'), 'ln -s /bin/true tools/chmod'],
  ])('fails if %s', async (_, getChange, interfere) => {
    sh('chmod 444 data/db/1');
    const plan = await runner.apply(getChange());
    sh(interfere);
    const before = listHost();
    expect((await runner.undoStep(plan))?.outcome).toBe('failed');
    expect(listHost()).toBe(before);
  });
});

describe('a hard link', () => {
  it.each<[string, () => Change]>([
    ['moving a data file', () => move('spare/1')],
    ['moving a folder with a data file', () => move('spare')],
    ['linking to a data file', () => link('app/new.log', '../spare/1')],
    ['making a data file world-writable', () => setMode('spare/1', '666')],
    ['opening up a key', () => setMode('app/innocent', '604')],
  ])('does not allow %s', async (_, getChange) => {
    sh('ln data/db/1 spare/1; touch conf/tls.key; ln conf/tls.key app/innocent');
    expect((await runner.judge(getChange())).ruling.kind).toBe('forbidden');
  });

  it('within the data directory does not prevent a new mode', async () => {
    sh('ln data/db/1 data/checkpoint');
    await runner.undo(await runner.apply(setMode('data/db/1', '600')));
  });
});

describe('a recursive change', () => {
  const listWritable = () => sh('find data -type f -perm -200 | sort').trim().split('\n');
  beforeEach(() =>
    sh(
      `mkdir data/secrets; touch data/{'[a].key',a.txt,secrets/a}; ln app/log data/log; find data -type f -exec chmod 400 {} +`,
    ),
  );

  it('leaves keys and files that are linked from outside alone, and tells the approver', async () => {
    const plan = await runner.apply(grant('data'));
    expect(listWritable()).toEqual(['data/a.txt', 'data/db/1']);
    const skipped = ['data/[a].key', 'data/log', 'data/secrets'].map(at).join(', ');
    expect(plan.proposal.steps[0].change.diff).toContainEqual(expect.stringContaining(skipped));
  });

  it('includes the keys if it restores the healthy state', async () => {
    comparison = { differences: [{ kind: 'mode', name: at('data/db/1'), healthy: '0600' }] };
    await runner.apply(grant('data'));
    expect(listWritable()).toEqual(['data/[a].key', 'data/a.txt', 'data/db/1', 'data/secrets/a']);
  });

  it.each([
    ['data', '7:7', true],
    ['conf', '7:7', true],
    ['conf', '8:8', false],
    ['app', '7:7', false],
  ])("of %s to %s, where 7:7 is the service's user, includes keys: %s", async (path, owner, expected) => {
    comparison = { differences: [], dependencies: { user: '7:7', startFiles: [at('conf/db.toml')] } };
    const { proposal } = await runner.judge({ kind: 'set-owner', path: at(path), owner, recursive: true });
    expect(proposal.steps[0].change.site.skipped === undefined).toBe(expected);
  });
});

describe('the number of approvers for the combined effect of steps', () => {
  const createDirectory = (path: string): Change => ({
    kind: 'create-directory',
    path: at(path),
    owner: OWNER,
    mode: '755',
  });

  it.each<[number, string, () => Change[]]>([
    [2, 'a new file in the place of a script', () => [move('app/run'), create('app/run')]],
    [2, 'a new file that becomes executable', () => [create('app/new'), setMode('app/new', '755')]],
    [2, 'making a text file executable', () => [setMode('app/notes', '755')]],
    [2, 'making a text file a script', () => [edit('app/notes', 'a', '#!/bin/sh\na')]],
    [2, 'a text file moved to the place of a script', () => [move('app/run'), move('app/notes', 'app/run')]],
    [2, 'a link in the place of a script', () => [move('app/run'), link('app/run', 'notes')]],
    [2, 'moving a program', () => [move('spare/run', 'app/start')]],
    [2, 'linking to a folder with programs', () => [link('current', 'spare')]],
    [
      2,
      'an executable under a configuration name',
      () => [create('a.conf'), setMode('a.conf', '755'), move('a.conf', 'a')],
    ],
    [2, 'editing a script without its first line', () => [edit('app/run', '#!/bin/sh', ''), edit('app/run', '', 'id')]],
    [2, 'editing a program while it is not executable', () => [setMode('app/job', '644'), edit('app/job', '', 'id')]],
    [
      2,
      'a new folder in the place of scripts',
      () => [createDirectory('b'), create('b/run'), move('app'), move('b', 'app')],
    ],
    [
      1,
      'replacing a configuration file',
      () => [move('conf/db.toml'), create('conf/db.toml'), setMode('conf/db.toml', '755')],
    ],
    [1, 'letting an existing script run', () => [setMode('app/run', '755')]],
    [1, 'taking programs out of use', () => [move('app/run', 'app/run.disabled'), move('app/job')]],
    [1, 'rotating a log', () => [move('app/log', 'app/log.1'), create('app/log')]],
  ])('is %i for %s', async (people, _, getChanges) => {
    expect((await runner.judge(...getChanges())).need?.people).toBe(people);
  });

  it("counts the steps of the ticket's earlier plans", async () => {
    const { proposal } = await runner.apply(move('app/run'));
    const drafts = [{ kind: 'change', describe: '', change: create('app/run'), target: 'db-1' }];
    expect((await runner.judgeDrafts(drafts, { appliedBefore: [proposal.steps[0].change] })).need?.people).toBe(2);
  });

  it('is 1 for restoring a healthy mode or place, unless the plan also writes the file', async () => {
    comparison = {
      differences: [
        { kind: 'mode', name: at('app/notes'), healthy: '0755' },
        { kind: 'file', name: at('app/start'), movedTo: at('spare/run') },
      ],
    };
    expect((await runner.judge(setMode('app/notes', '755'), move('spare/run', 'app/start'))).need?.people).toBe(1);
    expect((await runner.judge(edit('app/notes'), setMode('app/notes', '755'))).need?.people).toBe(2);
    const swapped = await runner.judge(move('app/notes'), move('app/log', 'app/notes'), setMode('app/notes', '755'));
    expect(swapped.need?.people).toBe(2);
  });
});
