import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { createGitHost, type GitHostOptions } from '../../../src/source/git-host.js';
import { createTestRepository, git, type Repository } from './repository.js';

let origin: Repository;
let checkout: string;
let first: string;

beforeEach(() => {
  origin = createTestRepository();
  first = origin.commit('first', { 'limits.yaml': 'limit: 1\n' });
  checkout = join(origin.beside, 'checkout');
  git(origin.beside, 'clone', '--quiet', origin.path, checkout);
});
afterEach(() => origin.close());

const openHost = (options: Partial<GitHostOptions> = {}) =>
  createGitHost({
    repository: checkout,
    dir: join(origin.beside, 'view'),
    path: process.env.PATH ?? '',
    env: { HOME: origin.beside },
    fetch: true,
    ...options,
  });

const run = async (host: Host, command: string) =>
  (await runAndCollect(host, { command, timeoutMs: 10_000, maxBytes: 100_000 })).output;

const listFiles = () => execFileSync('find', [checkout, '-type', 'f', '-printf', '%p %s %T@\n'], { encoding: 'utf8' });

function writeProgram(path: string, body: string): string {
  writeFileSync(path, `#!/bin/sh\n${body}\n`);
  chmodSync(path, 0o755);
  return path;
}

describe('a revision that the checkout lacks', () => {
  it('is not fetched by default, and the error names the setting', async () => {
    const second = origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    const host = openHost({ fetch: undefined });
    expect(await host.refresh()).toMatchObject({ ok: true });
    expect(await run(host, `git log ${first}..${second}`)).toContain('set `fetch: true`');
    expect(existsSync(join(origin.beside, 'view.fetched'))).toBe(false);
  });

  it('is fetched when a command names it, and the checkout stays as it was', async () => {
    const [host, before] = [openHost(), listFiles()];
    expect(await run(host, 'git log --format=%s')).toBe('first\n');
    const second = origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    expect(await run(host, `git log --format=%s ${first}..${second}`)).toBe('second\n');
    expect(await run(host, 'git show HEAD:limits.yaml')).toBe('limit: 2\n');
    expect(await run(host, 'git show v9')).toContain('origin lacks it too');
    expect(listFiles()).toBe(before);
  });

  it('can be older than a shallow clone', async () => {
    origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    const shallow = join(origin.beside, 'shallow');
    git(origin.beside, 'clone', '--quiet', '--depth=1', `file://${origin.path}`, shallow);
    const host = openHost({ repository: shallow });
    await host.refresh();
    expect(await run(host, 'git log --format=%s')).toBe('second\nfirst\n');
  });
});

describe('a fetch', () => {
  it('outlasts a restart during which the remote is away, and says why it fails', async () => {
    origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    await openHost().refresh();
    git(checkout, 'remote', 'set-url', 'origin', join(origin.beside, 'gone'));
    const host = openHost();
    expect(await run(host, 'git log -n 1 --format=%s')).toBe('second\n');
    expect(await run(host, 'git show v9')).toMatch(/Medic could not fetch: .*gone/);
  });

  it("runs no hook, and no program that the checkout's configuration names", async () => {
    const [hooks, trace] = [join(checkout, '.git', 'hooks'), join(origin.beside, 'trace')];
    mkdirSync(hooks, { recursive: true });
    const trap = writeProgram(join(hooks, 'reference-transaction'), `touch ${trace}`);
    writeFileSync(join(origin.beside, '.gitconfig'), `[core]\nhooksPath = ${hooks}\n[protocol]\nallow = always\n`);
    for (const key of ['remote.origin.uploadpack', 'core.alternateRefsCommand']) git(checkout, 'config', key, trap);
    origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    expect(await openHost().refresh()).toMatchObject({ ok: true });
    git(checkout, 'remote', 'set-url', 'origin', `ext::${trap}`);
    expect(await openHost().refresh()).toMatchObject({ ok: false, why: expect.stringContaining('not allowed') });
    expect(existsSync(trace)).toBe(false);
  });

  it("logs in as the machine does, times out, and leaves the checkout's commits readable", async () => {
    const trace = join(origin.beside, 'trace');
    const ssh = writeProgram(join(origin.beside, 'ssh'), `touch ${trace}; sleep 60`);
    git(checkout, 'remote', 'set-url', 'origin', 'git@localhost:infra.git');
    const host = openHost({ env: { HOME: origin.beside, GIT_SSH: ssh }, fetchTimeoutMs: 2_000 });
    const fetched = host.refresh();
    expect(await run(host, 'git log --format=%s')).toBe('first\n');
    expect(await fetched).toMatchObject({ ok: false, why: expect.stringContaining('timed out') });
    expect(existsSync(trace)).toBe(true);
  });

  it('keeps to the commit of a checkout whose branch the remote lacks', async () => {
    git(checkout, 'switch', '--quiet', '--create', 'local');
    origin.commit('second', { 'limits.yaml': 'limit: 2\n' });
    const host = openHost();
    expect(await host.refresh()).toMatchObject({ ok: true });
    expect(await run(host, 'git log --format=%s')).toBe('first\n');
  });
});
