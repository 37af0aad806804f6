import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { accessSync, constants, readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type ClassificationRules, classify, parseCommand } from '../../../src/policy/classify.js';
import { loadPolicyCases, PROD } from './cases.js';

/**
 * The placeholder for the TiKV deployment directory in the test cases. The test replaces it with its own directory, and
 * also substitutes its own PD port and store status port.
 */
const PLACEHOLDER_PATH = '/srv/tikv';
const MAX_DURATION_MS = 20_000;

const PATH = process.env.PATH ?? '/usr/bin:/bin';
const isInstalled = (program: string): boolean =>
  ['/usr/bin', '/bin', '/usr/sbin', '/sbin', ...PATH.split(':')].some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
const HAS_STRACE = isInstalled('strace');

let dir: string;
let servers: readonly Server[] = [];
let rules: ClassificationRules;
let commands: readonly string[];

const STORES = { count: 1, stores: [{ store: { id: 1, address: 'kv-1:20160', state_name: 'Up' } }] };

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'medic-reads-'));
  for (const folder of ['log', 'conf', 'tls']) await mkdir(join(dir, folder));
  const log = ['INFO start 10 ms', 'ERROR region 14 120 ms', 'WARN slow 300 ms', 'ERROR region 15 90 ms'];
  const lines = log.map((line, at) => `2026-01-01 00:00:0${at} ${line}\n`).join('');
  const files = {
    'log/tikv.log': lines,
    'log/pd.log': lines,
    'log/old.log.gz': gzipSync(lines),
    'conf/tikv.toml': '# store\ncapacity = "10GB"\n',
    'conf/pd.toml': '# pd\nmax-replicas = 3\n',
    'conf/store.json': '{"labels":[{"key":"zone","value":"a"}]}\n',
    'conf/names': '/tmp\n',
    'tls/ca.pem': '',
    'tls/client.pem': '',
    'tls/client.key': '',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, name), text);
  servers = await Promise.all([listen(), listen()]);
  const [pd, status] = servers.map((server) => (server.address() as AddressInfo).port);
  rules = { ...PROD, endpoints: { [`127.0.0.1:${pd}`]: 'pd', [`127.0.0.1:${status}`]: 'tikv-status' } };
  commands = loadPolicyCases('reads-run').map(({ command }) =>
    command.replaceAll(PLACEHOLDER_PATH, dir).replaceAll('2379', `${pd}`).replaceAll('20180', `${status}`),
  );
});

afterAll(async () => {
  for (const server of servers) server.close();
  await rm(dir, { recursive: true, force: true });
});

function listen(): Promise<Server> {
  const server = createServer((_, answer) => answer.end(JSON.stringify(STORES)));
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
}

/** Returns the name, mode, modification time and content hash of everything under the directory. */
const snapshotDirectory = (): readonly string[] =>
  (readdirSync(dir, { recursive: true }) as string[]).sort().map((name) => {
    const path = join(dir, name);
    const stat = statSync(path);
    const hash = stat.isFile() ? createHash('sha256').update(readFileSync(path)).digest('hex') : '';
    return `${name} ${stat.mode} ${stat.mtimeMs} ${hash}`;
  });

const listPrograms = (command: string): readonly string[] =>
  parseCommand(command).commands.flatMap(({ words }) => (words[0] ? [words[0].text] : []));

const BUILTINS = /^(cd|echo|read|type|command|ulimit|test|\[|true|printf|exit|set|export|:)$/;

const run = promisify(execFile);

/**
 * Runs a command in bash, logging its network connections with `strace` if that is installed. Returns an error message
 * if the command times out or exits with a code above 1, and `null` otherwise.
 */
async function runOne(command: string, at: number): Promise<string | null> {
  const shell = ['bash', '--noprofile', '--norc', '-c', command];
  const traced = ['strace', '-f', '-qq', '--seccomp-bpf', '-e', 'trace=connect', '-o', `${dir}.trace/${at}`, ...shell];
  const [program = 'bash', ...args] = HAS_STRACE ? traced : shell;
  const child = run(program, args, {
    env: { PATH, LANG: 'C.UTF-8' },
    cwd: '/',
    timeout: MAX_DURATION_MS,
    killSignal: 'SIGKILL',
  });
  child.child.stdin?.end();
  try {
    await child;
    return null;
  } catch (error) {
    const { killed, code } = error as { killed?: boolean; code?: unknown };
    // Exit code 1 is a valid result, as when `grep` finds nothing.
    return killed || (typeof code === 'number' && code > 1)
      ? `${killed ? 'did not end' : `exit ${code}`}: ${command}`
      : null;
  }
}

describe('read-only commands that can run on this machine', () => {
  const bad: string[] = [];
  const unable: string[] = [];
  let before: readonly string[];

  beforeAll(async () => {
    await mkdir(`${dir}.trace`);
    // Run nothing unless every command is classified as read-only.
    expect(
      commands.filter((command) => classify({ kind: 'shell', host: 'kv-1', command }, rules).worst.kind !== 'read'),
    ).toEqual([]);
    before = snapshotDirectory();
    const todo = commands.map((command, at) => ({ command, at }));
    const work = async (): Promise<void> => {
      for (let next = todo.shift(); next; next = todo.shift()) {
        const missing = listPrograms(next.command).filter(
          (program) => !BUILTINS.test(program) && !isInstalled(program),
        );
        if (missing.length > 0) unable.push(`${missing[0]}: ${next.command}`);
        else bad.push(...((found) => (found === null ? [] : [found]))(await runOne(next.command, next.at)));
      }
    };
    await Promise.all([work(), work()]);
  }, 300_000);

  afterAll(() => rm(`${dir}.trace`, { recursive: true, force: true }));

  it('finish in time without an error', () => {
    expect(bad).toEqual([]);
    // Commands whose program is not installed were classified but not run.
    expect(unable.length).toBeLessThan(commands.length / 4);
  });

  it('change no file', () => expect(snapshotDirectory()).toEqual(before));

  (HAS_STRACE ? it : it.skip)('connect to nothing but this machine', () => {
    const calls = readdirSync(`${dir}.trace`).flatMap((name) =>
      readFileSync(join(`${dir}.trace`, name), 'utf8')
        .split('\n')
        .map((call) => `${commands[Number(name)]}: ${call}`),
    );
    const outside = calls.filter((call) => /AF_INET6?/.test(call) && !/"127\.|"::1"|"::ffff:127\./.test(call));
    expect(calls.some((call) => call.includes('"127.0.0.1"'))).toBe(true);
    expect(outside).toEqual([]);
  });
});
