import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { openInstance } from '../../../app/instance/process/instance.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { packBundle } from '../../../src/evidence/bundle.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { buildArchivedTicket, KILLED_STORE, TIMELINE } from '../../support/killed-store.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { runCli } from './command-runner.js';

/* Tests the CLI the way a user or a script runs it, while no instance is running. */

const ROOT = packageRoot();
const MAIN = join(ROOT, 'dist', 'app', 'cli', 'main.js');
const HISTORY = join(ROOT, 'tests', 'histories', 'worker-killed-while-investigating.json');

interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function run(
  program: string,
  args: readonly string[],
  { env = {}, cwd = ROOT }: { env?: NodeJS.ProcessEnv; cwd?: string } = {},
): Promise<ProcessResult> {
  const { PATH, HOME } = process.env;
  const child = spawn(program, args, { cwd, env: { PATH, HOME, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const captured = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => {
      captured[name] += text;
    });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, ...captured }));
  });
}

/** Runs the CLI in this process, for the commands whose result does not depend on having their own. */
async function medic(args: readonly string[]): Promise<ProcessResult> {
  const { code, out, err } = await runCli(...args);
  const toText = (lines: string[]) => lines.map((line) => `${line}\n`).join('');
  return { code, stdout: toText(out), stderr: toText(err) };
}

const spawnMedic = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  run(process.execPath, [MAIN, ...args], { env });

/** Runs the CLI in a terminal created by util-linux `script`. No width is set, so it defaults to 80 columns. */
const medicOnTerminal = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  run('script', ['-qec', [process.execPath, MAIN, ...args].join(' '), '/dev/null'], { env: { TERM: 'xterm', ...env } });

describe('medic as a process', () => {
  /** Home directory with no running instance and one closed ticket in its archive. */
  let home = '';
  beforeAll(async () => {
    home = createTemporaryFolder();
    await createArchive({ home }).save(buildArchivedTicket({ history: readFileSync(HISTORY, 'utf8') }));
  });

  it('prints its version, also through npx from inside the checkout', async () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
    expect(await spawnMedic(['--version'])).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
    // The `prepare` script would rebuild dist/ while other tests use it.
    const npx = await run('npx', ['--offline', '--ignore-scripts', 'medic', '--version'], { cwd: join(ROOT, 'src') });
    expect(npx).toMatchObject({ code: 0, stdout: `${version}\n` });
  });

  it('prints help to stdout, and reports an unknown command or option on stderr with exit code 2', async () => {
    const help = await spawnMedic([]);
    expect([help.code, help.stderr, help.stdout.split('\n')[0]]).toEqual([
      0,
      '',
      expect.stringMatching(/^Usage: medic COMMAND \[options\]/),
    ]);
    expect(await spawnMedic(['tikets'])).toEqual({
      code: 2,
      stdout: '',
      stderr: "MEDIC_USAGE  unknown command 'tikets'. Did you mean `./medic tickets`? See `./medic --help`.\n",
    });
    expect(await medic(['demo', '--hom', 'x'])).toMatchObject({ code: 2, stdout: '' });
  });

  it('falls back to the archive with a notice when Medic is not running, and prints tab-separated values to a pipe', async () => {
    const { code, stdout, stderr } = await spawnMedic(['tickets', '--all', '--home', home]);
    expect([code, stderr]).toEqual([0, `only archived tickets were read: Medic is not running in ${home}\n`]);
    const rows = stdout.trimEnd().split('\n');
    expect(rows).toHaveLength(1);
    expect(rows[0]?.split('\t')).toEqual([
      'tikv/7',
      'resolved',
      'tikv-0 does not answer on its status port (connection refused)',
      'process-dead/tikv-0 (0.95)',
      expect.stringMatching(/^\d+ d$/),
      '-',
    ]);
  });

  it('lists only open tickets by default, and reads the home directory from MEDIC_HOME', async () => {
    expect(await spawnMedic(['tickets'], { MEDIC_HOME: home })).toMatchObject({
      code: 0,
      stdout: '',
      stderr: expect.stringContaining(
        `no open tickets; 1 closed (list them with ./medic tickets --all --home ${home})`,
      ),
    });
  });

  it.each([
    [['tickets', '--all'], 'tickets', [{ ticket: 'tikv/7', phase: 'resolved' }]],
    [['show', '7'], 'ticket', { ticket: 'tikv/7', board: [{ id: 'H1' }, { id: 'H2' }] }],
  ])('includes the API version in the output of %j --json', async (argv, kind, value) => {
    const { code, stdout } = await medic([...argv, '--json', '--home', home]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ apiVersion: 'medic/v1', kind, value });
  });

  it('prints a closed ticket in full with trail, and as a short timeline with watch', async () => {
    const timelineResult = await medic(['trail', '7', '--home', home]);
    expect(timelineResult).toMatchObject({ code: 0, stderr: '' });
    expect(timelineResult.stdout).toContain('journal run-1.uuid.1.1');
    for (const line of timelineResult.stdout.trimEnd().split('\n')) expect(line).toMatch(/^\d{4}-\d\d-\d\dT[\d:.]+Z /);
    const watch = await medic(['watch', KILLED_STORE.id, '--home', home]);
    expect(watch.code).toBe(0);
    expect(watch.stdout).not.toContain('journal');
    expect(watch.stdout).toMatch(/closed {4}resolved by medic\n$/);
  });

  it('watches an archived ticket as JSON, one event per line', async () => {
    const { code, stdout } = await medic(['watch', '7', '--json', '--home', home]);
    expect(code).toBe(0);
    expect(
      stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toEqual(TIMELINE);
  });

  it('replays the archived history of a ticket and prints its timeline', async () => {
    const { code, stdout, stderr } = await spawnMedic(['replay', '7', '--verbose', '--home', home]);
    expect(stdout).toMatch(/^Recorded {2}The ticket ends as resolved/m);
    expect(stdout).toMatch(/^\S+Z ticket {4}tikv\/\d+ opened: /m);
    expect(stdout).toContain('●●●●●● 6 of 6 samples healthy; cause is gone');
    expect(stderr).toMatch(
      /^replayed tikv\/7 \(archive\): \d+ events, with today's rules and without touching the service\n$/,
    );
    expect(code).toBe(0);
  });

  it('stops a replay at the requested turn', async () => {
    const { code, stdout } = await spawnMedic(['replay', '7', '--until', '1', '--verbose', '--home', home]);
    expect(code).toBe(0);
    expect(stdout).toContain('e2 lab$ labctl inspect tikv-0');
    expect(stdout).not.toMatch(/proposal|healthy/);
    expect(stdout.match(/turn \d+ +begins/g)).toEqual(['turn 1    begins']);
  });

  it('exports a ticket to a single file that another home directory can import, read and replay', async () => {
    const file = join(createTemporaryFolder(), 'seven.gz');
    const other = join(createTemporaryFolder(), 'other');
    expect(await medic(['export', '7', file, '--home', home])).toMatchObject({ code: 0, stdout: `${file}\n` });
    for (let time = 0; time < 2; time += 1)
      expect(await medic(['import', file, '--home', other])).toMatchObject({ code: 0, stdout: 'tikv/7\n' });
    const [there, here] = await Promise.all([other, home].map((from) => medic(['trail', '7', '--home', from])));
    expect(there).toEqual(here);
    expect(await spawnMedic(['replay', '7', '--home', other])).toMatchObject({ code: 0 });
  });

  it('imports a later record of the same run, but refuses an earlier one', async () => {
    const [folder, other] = [createTemporaryFolder(), join(createTemporaryFolder(), 'other')];
    const end = { ...buildArchivedTicket({ history: null }), run: 'run-1' };
    const before = { ...end, phase: 'escalated', closedAt: KILLED_STORE.filedAt } as const;
    const files = await Promise.all(
      [before, end].map(async (archived, i) => {
        const file = join(folder, `${i}.gz`);
        writeFileSync(file, await packBundle({ archived, bodies: new Map(), content: {} }));
        return file;
      }),
    );
    for (const file of files) expect(await medic(['import', file, '--home', other])).toMatchObject({ code: 0 });
    expect(await medic(['import', files[0] ?? '', '--home', other])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /^MEDIC_IMPORT_EXISTS {2}\S+ already has a newer record of tikv\/7 \(resolved\)\. /,
      ),
    });
  });

  it('refuses to import over a local ticket, or from a file that is not an export', async () => {
    const [file, own] = [join(createTemporaryFolder(), 'seven.gz'), createTemporaryFolder()];
    await medic(['export', '7', file, '--home', home]);
    await createArchive({ home: own }).save({ ...buildArchivedTicket({ history: null }), run: 'of its own' });
    expect(await medic(['import', file, '--home', own])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /^MEDIC_IMPORT_EXISTS {2}\S+ already has a different ticket with the ID tikv\/7\. /,
      ),
    });
    expect(await medic(['import', 'README.md', '--home', own])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^MEDIC_BUNDLE_UNREADABLE {2}README\.md: the file is not an exported ticket\. /),
    });
  });

  it.each([
    ['README.md', 'README.md: the history is not valid JSON'],
    ['src', '`src` is neither a file nor a ticket ID'],
  ])('refuses to replay %s, which is not a history', async (what, expectedText) => {
    expect(await spawnMedic(['replay', what, '--home', home])).toEqual({
      code: 1,
      stdout: '',
      stderr: `MEDIC_HISTORY_UNREADABLE  ${expectedText}. Pass a JSON history or a ticket id.\n`,
    });
  });

  it('reports a ticket that is not in the archive as unknown, without waiting for it', async () => {
    const stderr =
      `MEDIC_TICKET_UNKNOWN  there is no ticket tikv/9; only the archive of ${home} was read: Medic is not running in ${home}. ` +
      `List tickets with \`./medic tickets --home ${home}\`.\n`;
    for (const commandName of ['show', 'watch', 'trail'])
      expect(await medic([commandName, '9', '--home', home])).toEqual({ code: 1, stdout: '', stderr });
  });

  it.each([[['approve', '7', '--reason', 'x']], [['freeze', '--reason', 'x']]])(
    'fails %j with exit code 4 when Medic is not running',
    async (argv) => {
      expect(await medic([...argv, '--home', home])).toEqual({
        code: 4,
        stdout: '',
        stderr: `MEDIC_INSTANCE_NOT_RUNNING  Medic is not running in ${home}. Start it with \`./medic up --home ${home}\`.\n`,
      });
    },
  );

  it('passes doctor when Medic is not running, and exits with 3 if the home directory is unwritable', async () => {
    const { code, stdout } = await spawnMedic(['doctor', '--all', '--home', home]);
    const states = stdout
      .trimEnd()
      .split('\n')
      .map((row) => row.split('\t').slice(0, 2).join(' '));
    expect(states).toEqual([
      ...['node ok', 'build ok', 'temporal cli ok', 'home ok', 'budget ok', 'agent ok'],
      ...['subjects absent', 'policy ok', 'evidence store ok', 'models ok', 'prompt ok', 'model key ok'],
      'instance not running',
    ]);
    expect(code).toBe(0);
    const below = await spawnMedic(['doctor', '--home', join(ROOT, 'README.md', 'x')]);
    expect([below.code, below.stdout]).toEqual([3, expect.stringContaining('home\tfix\tMEDIC_HOME_UNWRITABLE')]);
  });

  it('refuses to touch a lab that Medic did not create', async () => {
    const foreign = createTemporaryFolder();
    mkdirSync(join(foreign, 'lab'));
    writeFileSync(join(foreign, 'lab', 'lab.json'), '{"token": "guessed"}');
    expect(await medic(['chaos', 'inject', 'node_kill', '--home', foreign])).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(
        /^MEDIC_CHAOS_NOT_OURS {2}.*\. Start a lab with `\.\/medic lab up --home \S+`\.\n$/,
      ),
    });
    expect(readdirSync(join(foreign, 'lab'))).toEqual(['lab.json']);
    expect((await medic(['lab', 'status', '--home', createTemporaryFolder()])).code).toBe(4);
  });

  it('lists the faults, and refuses one that does not exist', async () => {
    expect((await medic(['chaos', 'list', '--home', home])).stdout).toMatch(/^node_kill\tstore\t/);
    expect(await medic(['chaos', 'truth', 'node_kill-0', '--home', home])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('no injection node_kill-0 is recorded'),
    });
    expect(await medic(['demo', '--fault', 'nodekill', '--home', home])).toEqual({
      code: 2,
      stdout: '',
      stderr:
        'MEDIC_CHAOS_UNKNOWN_FAULT  unknown fault nodekill. Did you mean node_kill? ' +
        `List faults with \`./medic lab faults --home ${home}\`.\n`,
    });
  });

  it('requires an API key and a model price before starting a demo that uses a model', async () => {
    const without = await run(process.execPath, [MAIN, 'demo', '--reasoner', 'claude']);
    expect([without.code, without.stderr.split('  ')[0]]).toEqual([1, 'MEDIC_MODEL_KEY_MISSING']);
    const unknown = await run(process.execPath, [MAIN, 'demo', '--reasoner', 'claude:gpt-9'], {
      env: { ANTHROPIC_API_KEY: 'k' },
    });
    expect([unknown.code, unknown.stderr.split('  ')[0]]).toEqual([2, 'MEDIC_MODEL_UNKNOWN']);
    expect(unknown.stderr).toContain('claude-sonnet-5-5');
  });

  it('requires the archived ticket before starting a demo that replays its decisions', async () => {
    expect(await medic(['demo', '--reasoner', 'recorded:tikv/99', '--home', home])).toEqual({
      code: 1,
      stdout: '',
      stderr:
        'MEDIC_TICKET_UNKNOWN  the history of tikv/99 is not in the archive. ' +
        `List tickets with \`./medic tickets --home ${home}\`.\n`,
    });
  });

  it('keeps the files of the previous demo when a requested port is in use', async () => {
    const kept = join(createTemporaryFolder(), 'home');
    mkdirSync(join(kept, 'demo', 'lab'), { recursive: true });
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    try {
      expect(await spawnMedic(['demo', '--home', kept, '--temporal-port', String(port)])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/^MEDIC_PORT_TAKEN .*\n$/),
      });
      expect(existsSync(join(kept, 'demo', 'lab'))).toBe(true);
    } finally {
      server.close();
    }
  });

  it('rejects an unwritable summary path before starting anything', async () => {
    const summary = join(home, 'none', 's.json');
    expect(await medic(['demo', '--home', home, '--summary', summary])).toEqual({
      code: 1,
      stdout: '',
      stderr: `MEDIC_SUMMARY_UNWRITABLE  cannot write ${summary} (ENOENT). Pass a writable --summary.\n`,
    });
    expect(existsSync(join(home, 'demo'))).toBe(false);
  });

  it('refuses to start a second instance in the same home directory, and keeps the files of the first', async () => {
    const held = createTemporaryFolder();
    mkdirSync(join(held, 'demo'));
    const instance = openInstance({ home: held });
    try {
      for (const commandName of ['demo', 'up'])
        expect(await spawnMedic([commandName, '--home', held])).toMatchObject({
          code: 1,
          stderr: expect.stringMatching(
            `^MEDIC_INSTANCE_RUNNING  Medic is already running in ${held} \\(pid ${process.pid}, since .*\\)\\. Use the running instance, stop it, or pass a different --home\\.\n$`,
          ),
        });
      expect(existsSync(join(held, 'demo'))).toBe(true);
    } finally {
      instance.close();
    }
  });

  it('exits quietly when the reader closes its pipe', async () => {
    const line = `${process.execPath} ${MAIN} trail 7 --home ${home} | head -1; echo "\${PIPESTATUS[0]}"`;
    const { stdout, stderr } = await run('bash', ['-c', line]);
    expect([stdout.trimEnd().split('\n').at(-1), stderr]).toEqual(['0', '']);
  });
});

describe('medic on a terminal', () => {
  let home = '';
  beforeAll(async () => {
    home = createTemporaryFolder();
    await createArchive({ home }).save(buildArchivedTicket());
  });

  it('prints tables with headers, in colour', async () => {
    const { code, stdout } = await medicOnTerminal(['tickets', '--all', '--home', home]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/\u001b\[1mTICKET {2}STATUS {4}SEVERITY/);
  });

  it.each([{ NO_COLOR: '1' }, { TERM: 'dumb' }])('prints tables without colour under %j', async (env) => {
    const { stdout } = await medicOnTerminal(['tickets', '--all', '--home', home], env);
    const [head = '', row = ''] = stdout.split('\r\n');
    expect(head).toMatch(/^TICKET {2}STATUS {4}SEVERITY/);
    expect(row).toMatch(/^tikv\/7 {2}resolved {2}high +\d+ d {2}process-dead of tikv-0/);
    expect(row.length).toBeLessThanOrEqual(80);
    expect(stdout).not.toContain('\u001b');
  });

  it('prints elapsed times in the right margin instead of ISO timestamps', async () => {
    const { stdout } = await medicOnTerminal(['timeline', '7', '--home', home], { NO_COLOR: '1' });
    expect(stdout).toMatch(
      /^times are relative to 2026-01-02 03:04 UTC\r\n(.*\r\n)*ticket {4}tikv\/7 opened: .* t\+0\.0\r\n/,
    );
    for (const line of stdout.split('\r\n')) expect(line.length).toBeLessThanOrEqual(80);
  });
});
