import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { formatPlanForEditing, parsePlan } from '../../../src/config/plan.js';
import type { Change } from '../../../src/domain/changes/change.js';
import { buildPlanSections } from '../../../src/domain/render/card.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';

const OWNER = `${process.getuid()}:${process.getgid()}`;
const CONFIG = 'port = 1\npassword = "correct-horse-battery"\n[log]\nlevel = "info"\n\n[raft]\nlevel = "info"\n';

let top = '';
let runner: ReturnType<typeof createChangeRunner>;
const at = (path: string) => join(top, 'host', path);
const sh = (script: string) => execFileSync('bash', ['-ec', script], { cwd: at(''), encoding: 'utf8' });
const read = (path: string) => readFileSync(at(path), 'utf8');
const listHost = () =>
  sh(`find . -printf '%p %y %m %U:%G %l\\n' | sort; find . -type f -printf '%T@ ' -exec sha256sum {} \\; | sort`);

function createRunner(control = {}) {
  const local = createLocalHost({ name: 'kv-1', path: `${top}/bin:/usr/bin:/bin` });
  const host = { ...local, control: { sudo: false, manager: 'systemd', dataDirs: [at('data')], ...control } };
  return createChangeRunner(createHostContext(host), { home: join(top, 'home'), self: { paths: [at('medic')] } });
}

beforeEach(() => {
  top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-changes-')));
  execFileSync('mkdir', [at(''), join(top, 'home')]);
  sh(`mkdir -p conf data/db medic wal; printf %s '${CONFIG}' > conf/db.toml; chmod 640 conf/db.toml
    echo rows > data/db/1; echo record > wal/1; ln -s ../wal data/wal; ln -s db.toml conf/current; echo x > medic/policy`);
  runner = createRunner();
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const edit = (path: string, old = 'port = 1', text = 'port = 2'): Change => ({
  kind: 'edit-file',
  path: at(path),
  edits: [{ old, new: text }],
});
const move = (path: string, to?: string): Change => ({ kind: 'move', path: at(path), ...(to && { to: at(to) }) });
const setMode = (path: string, mode: string): Change => ({ kind: 'set-mode', path: at(path), mode });
const link = (path: string, to: string): Change => ({ kind: 'set-symlink', path: at(path), to });
const create = (path: string, content = 'a = 1\n'): Change => ({
  kind: 'create-file',
  path: at(path),
  content,
  owner: OWNER,
  mode: '0604',
});
const createDirectory = (path: string): Change => ({
  kind: 'create-directory',
  path: at(path),
  owner: OWNER,
  mode: '750',
});

describe('a new path, with mock SELinux tools', () => {
  /** The tools log their calls. `restorecon -nv` prints a line if a label differs from the policy's. */
  async function listLabelCalls(change: Change, dryRun = '') {
    const log = `echo "\${0##*/} $*" >> ${top}/calls`;
    sh(
      `mkdir ../bin; cd ../bin; echo '${log}' > chcon; echo '[ $1 = -nv ] && echo ${dryRun} || ${log}' > restorecon; chmod +x *`,
    );
    await runner.apply(change);
    return sh('cat ../calls').trim().split('\n');
  }
  const INHERITS = expect.stringMatching(/^chcon --reference=\. .*\/new$/);

  it("gets its directory's label, and then the policy's", async () => {
    expect(await listLabelCalls(create('conf/new'))).toEqual([INHERITS, `restorecon ${at('conf/new')}`]);
  });

  it('keeps the label of a directory that the policy would label otherwise', async () => {
    expect(await listLabelCalls(create('conf/new'), 'Would relabel')).toEqual([INHERITS]);
  });

  it("gets the policy's label if it is a directory", async () => {
    expect(await listLabelCalls(createDirectory('conf/new'))).toEqual([`restorecon ${at('conf/new')}`]);
  });
});

describe('a change to a file', () => {
  it.each<[string, () => Change[], string, string]>([
    [
      "the owner's access to a tree, without following links",
      () => [
        setMode('data/db/1', '0044'),
        setMode('data/db', '0550'),
        setMode('wal/1', '0400'),
        { kind: 'grant-owner-access', path: at('data') },
      ],
      'stat -c %a data/db data/db/1 wal/1',
      '750\n644\n400\n',
    ],
    [
      'an edit through a link',
      () => [edit('conf/current')],
      'head -1 conf/db.toml; stat -c %a conf/db.toml; readlink conf/current',
      'port = 2\n640\ndb.toml\n',
    ],
    ['a new file', () => [create('conf/new')], 'cat conf/new; stat -c %a conf/new', 'a = 1\n604\n'],
    [
      'a new directory with a file',
      () => [createDirectory('log'), create('log/a')],
      'stat -c %a log log/a',
      '750\n604\n',
    ],
    ['setting a file aside', () => [move('conf/db.toml')], 'ls conf', 'current\n'],
    ['replacing a file', () => [move('conf/db.toml'), create('conf/db.toml')], 'cat conf/db.toml', 'a = 1\n'],
    ['a move, then an edit', () => [move('conf', 'etc'), edit('etc/db.toml')], 'head -1 etc/db.toml', 'port = 2\n'],
    [
      'two edits of one file',
      () => [edit('conf/db.toml'), edit('conf/current', 'port = 2', '')],
      'grep -c port conf/db.toml || :',
      '0\n',
    ],
    [
      'a changed and a new link',
      () => [link('conf/current', 'b'), link('conf/c', 'd')],
      'readlink conf/c{urrent,}',
      'b\nd\n',
    ],
    ['a mode in a data directory', () => [setMode('data/db', '2700')], 'stat -c %a data/db', '2700\n'],
  ])('applies %s, and its rollback leaves the host as it was', async (_, getChanges, query, expected) => {
    const before = listHost();
    const plan = await runner.apply(...getChanges());
    expect(sh(query)).toBe(expected);
    expect((await runner.settle(plan)).done).toBe('yes');
    await runner.undo(plan);
    expect(listHost()).toBe(before);
  });

  it('replaces several lines and appends to a file without a final line break', async () => {
    sh(`printf 'a\\nb\\nc' > conf/x`);
    const edits = [
      { old: 'a\nb', new: 'A' },
      { old: '', new: 'd' },
    ];
    await runner.apply({ kind: 'edit-file', path: at('conf/x'), edits });
    expect(read('conf/x')).toBe('A\nc\nd\n');
  });

  it('shows the change and its rollback, but neither the script nor the rest of the file', async () => {
    const plan = await runner.judge(edit('conf/db.toml'), setMode('conf/db.toml', '644'));
    const steps = buildPlanSections(plan).slice(0, 2);
    expect(steps.flatMap(([, lines]) => lines.map((line) => line.replaceAll(at(''), '')))).toEqual([
      'kv-1: edit /conf/db.toml',
      '    line 1:',
      '    - port = 1',
      '    + port = 2',
      '  needs-approval: a change to a file, setting or service always needs approval',
      '  undo: restore the saved copy of /conf/db.toml',
      'kv-1: set the mode of /conf/db.toml to 644',
      '    0640 → 0644',
      '  needs-approval: a change to a file, setting or service always needs approval',
      '  undo: restore the recorded value (0640)',
    ]);
    expect(JSON.stringify(plan)).not.toContain('correct-horse');
    expect(existsSync(join(top, 'home/journal'))).toBe(false);
  });

  it('survives `medic ticket amend` as a typed change', async () => {
    const { proposal } = await runner.judge(edit('conf/db.toml'));
    const { steps } = parsePlan({ path: 'plan', text: formatPlanForEditing(proposal) });
    expect(steps).toMatchObject([{ kind: 'change', target: 'db-1', change: edit('conf/db.toml') }]);
  });

  it('does not run if the file changed after the approval', async () => {
    const plan = await runner.judge(edit('conf/db.toml'));
    sh('echo more >> conf/db.toml');
    expect(await runner.act(plan)).toMatchObject({
      outcome: 'failed',
      tail: expect.stringContaining('not the approved'),
    });
    expect(read('conf/db.toml')).toBe(`${CONFIG}more\n`);
    expect((await runner.settle(plan)).done).toBe('no');
  });

  it('does not run if a link on its path was redirected after the approval', async () => {
    const plan = await runner.judge(edit('conf/current'));
    sh('cp conf/db.toml data/db/copy; ln -sfn ../data/db/copy conf/current');
    expect((await runner.act(plan)).outcome).toBe('failed');
    expect(read('data/db/copy')).toBe(CONFIG);
  });

  it('does not roll back over a later change by someone else', async () => {
    const plan = await runner.apply(edit('conf/db.toml'));
    sh('echo more >> conf/db.toml');
    expect((await runner.undoStep(plan))?.outcome).toBe('failed');
    expect(read('conf/db.toml')).toMatch(/^port = 2\n.*more\n$/s);
  });

  it('does not run another command, or another change, under the approval', async () => {
    const plan = await runner.judge(edit('conf/db.toml'));
    const other = await runner.judge(edit('conf/db.toml', 'port = 1', 'port = 3'));
    const [step] = plan.proposal.steps;
    const forged = { ...step, call: { ...step.call, command: `rm ${at('conf/db.toml')}` } };
    expect(await runner.act(plan, 0, forged)).toMatchObject({
      outcome: 'refused',
      reason: expect.stringContaining('does not match the one that Medic generates for this change'),
    });
    expect((await runner.act(plan, 0, other.proposal.steps[0])).outcome).toBe('refused');
    expect(read('conf/db.toml')).toBe(CONFIG);
  });

  it.each<[string, () => Change, RegExp]>([
    ['text that is not in the file', () => edit('conf/db.toml', 'port'), /copy whole lines/],
    ['text that occurs twice', () => edit('conf/db.toml', 'level = "info"'), /occurs 2 times/],
    ['a missing file', () => edit('conf/none'), /does not exist/],
    ['a destination that exists', () => move('conf/current', 'conf/db.toml'), /already exists/],
    ['no difference', () => setMode('conf/db.toml', '640'), /requested value is already set/],
    ['a secret', () => edit('conf/db.toml', '', 'password = "another-long-secret"'), /secret/],
    ['a path with `..`', () => ({ kind: 'move', path: '/tmp/../etc/x' }), /absolute path/],
  ])('says how to correct %s', async (_, getChange, advice) => {
    const { ruling } = await runner.judge(getChange());
    expect(ruling).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_PRECONDITION',
      reason: expect.stringMatching(advice),
    });
  });
});

describe('the guards', () => {
  it.each<[string, () => Change, string]>([
    ['editing data', () => edit('data/db/1', 'rows'), 'FORBIDDEN'],
    ['editing data through a link', () => edit('conf/into-data/1', 'rows'), 'FORBIDDEN'],
    ['editing a file that the data directory links to', () => edit('wal/1', 'record'), 'FORBIDDEN'],
    ['creating a file among the data', () => create('data/new'), 'FORBIDDEN'],
    ['setting data aside', () => move('data/db/1'), 'FORBIDDEN'],
    ['moving the data directory', () => move('data', 'old'), 'FORBIDDEN'],
    ['moving a file among the data', () => move('conf/db.toml', 'data/x'), 'FORBIDDEN'],
    ['linking to data', () => link('conf/log', '../data/db/1'), 'FORBIDDEN'],
    ['unmounting the data', () => ({ kind: 'mount', path: at('data'), operation: 'unmount' }), 'FORBIDDEN'],
    ['world-writable data', () => setMode('data', '777'), 'FORBIDDEN'],
    ['a setuid file', () => setMode('conf/db.toml', '4755'), 'FORBIDDEN'],
    ['a key through a link', () => setMode('conf/innocent', '644'), 'FORBIDDEN'],
    ["Medic's files through a link", () => edit('conf/into-medic/policy', 'x'), 'SELF'],
    ["Medic's journal", () => create('../home/journal/x'), 'SELF'],
  ])('forbid %s', async (_, getChange, code) => {
    sh(
      'ln -s ../data/db conf/into-data; ln -s ../medic conf/into-medic; touch conf/tls.key; ln -s tls.key conf/innocent',
    );
    const { ruling, proposal } = await runner.judge(getChange());
    expect(ruling).toMatchObject({ kind: 'forbidden', code: `MEDIC_POLICY_${code}` });
    expect(proposal.steps).toEqual([]);
  });

  it('stop a later step that reaches the data through a link which an earlier step moved', async () => {
    sh(`mkdir box; ln -s ${at('data/db')} box/way`);
    const plan = await runner.judge(move('box', 'moved'), edit('moved/way/1', 'rows'));
    expect((await runner.act(plan, 0)).outcome).toBe('ok');
    expect((await runner.act(plan, 1)).outcome).toBe('failed');
    expect(read('data/db/1')).toBe('rows\n');
  });

  it('allow moving a directory back to the place of a missing data directory', async () => {
    sh('mv data data.old');
    expect((await runner.judge(createDirectory('data'))).ruling.kind).toBe('forbidden');
    expect((await runner.judge(move('conf/db.toml', 'data'))).ruling.kind).toBe('forbidden');
    await runner.apply(move('data.old', 'data'));
    expect(read('data/db/1')).toBe('rows\n');
  });

  it('allow only configuration to change while a data directory is not known', async () => {
    const unsure = createRunner({ dataDirs: [] });
    expect((await unsure.judge(move('data/db/1'))).ruling.kind).toBe('forbidden');
    expect((await unsure.judge(edit('conf/db.toml'))).ruling.kind).toBe('needs-approval');
  });

  it("confine a lab to its nodes' directories", async () => {
    const lab = createRunner({ confinedTo: [at('conf')] });
    expect((await lab.judge(edit('conf/db.toml'))).ruling.kind).toBe('needs-approval');
    const outside: Change[] = [create('x'), { kind: 'set-sysctl', name: 'vm.swappiness', value: '1' }];
    for (const change of outside) expect((await lab.judge(change)).ruling.code).toBe('MEDIC_POLICY_SELF');
  });
});

describe('prompt injection through a change', () => {
  it.each([
    "'; touch INJECTED; '",
    '$(touch INJECTED)',
    '`touch INJECTED`',
    'a[$(touch INJECTED)]',
    '-rf * \\ & %s #{x}',
  ])('keeps %s as text in paths, content and links', async (text) => {
    const before = listHost();
    const path = `conf/${text}`;
    const plan = await runner.apply(
      create(path, `${text}\n`),
      edit(path, text, `${text}${text}`),
      setMode(path, '600'),
      link('conf/current', text),
    );
    expect(read('conf/current')).toBe(`${text}${text}\n`);
    await runner.undo(plan);
    expect(listHost()).toBe(before);
  });
});

describe('the mode of a private key', () => {
  beforeEach(() => {
    sh(`mkdir .ssh; ln -s ../.ssh/login.key conf/link.key
      for file in conf/tls.key conf/password .ssh/login.key medic/own.key; do echo x > $file; chmod 660 $file; done`);
  });

  it('can be tightened, and rolled back', async () => {
    const plan = await runner.apply(setMode('conf/tls.key', '640'));
    expect(sh('stat -c %a conf/tls.key')).toBe('640\n');
    await runner.undoStep(plan);
    expect(sh('stat -c %a conf/tls.key')).toBe('660\n');
  });

  it.each([
    ['conf/tls.key', ['644']],
    ['conf/tls.key', ['040']],
    ['conf/tls.key', ['600', '640']],
    ['conf/password', ['600']],
    ['conf/link.key', ['600']],
    ['.ssh/login.key', ['600']],
    ['medic/own.key', ['600']],
  ])('is left to a person for %s and %j', async (path, modes) => {
    const before = listHost();
    expect((await runner.judge(...modes.map((mode) => setMode(path, mode)))).ruling.kind).toBe('forbidden');
    expect(listHost()).toBe(before);
  });
});
