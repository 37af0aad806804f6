import { spawn } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { createHttpJournal, type HttpJournal, type HttpReply } from '../../../src/host/http-journal.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { until } from '../../support/until.js';

const CALL: HttpCall = { kind: 'http', api: 'pd', method: 'POST', path: '/pd/api/v1/store/4/state?state=Up' };
const KEY = { run: 'run1', proposal: 'p1', step: 1, try: 1 };
const neverAborted = new AbortController().signal;

let dir: string;
let journal: HttpJournal;
let sent = 0;
const OK: HttpReply = { status: 200, body: 'done' };
const buildJournaledCall = (reply: HttpReply | (() => Promise<HttpReply>) = OK) => ({
  key: KEY,
  call: CALL,
  timeoutMs: 5_000,
  send: async () => {
    sent += 1;
    return typeof reply === 'function' ? reply() : reply;
  },
});

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'medic-http-journal-'));
  journal = createHttpJournal({ objects: openFolder(dir), now: Date.now });
  sent = 0;
});
afterEach(() => rm(dir, { recursive: true, force: true }));

describe('the journal of HTTP calls', () => {
  it('sends a call once, and returns the recorded reply on a repeat', async () => {
    expect(await journal.sendOnce(buildJournaledCall(), neverAborted)).toEqual({ kind: 'ran', reply: OK });
    expect(await journal.sendOnce(buildJournaledCall(), neverAborted)).toMatchObject({
      kind: 'already',
      entry: { state: 'finished', reply: OK },
    });
    expect(sent).toBe(1);
    expect(await readdir(join(dir, 'journal', 'run1.p1.1.1'))).toEqual(['exit', 'started']);
    expect(JSON.parse(await readFile(join(dir, 'journal', 'run1.p1.1.1', 'started'), 'utf8'))).toMatchObject({
      call: CALL,
    });
  });

  it('sends nothing for a key that was already closed, and keeps the record of a call that was sent', async () => {
    expect(await journal.close(KEY)).toEqual({ state: 'none' });
    expect(await journal.sendOnce(buildJournaledCall(), neverAborted)).toEqual({
      kind: 'already',
      entry: { state: 'none' },
    });
    expect(sent).toBe(0);
    const other = { ...KEY, step: 2 };
    await journal.sendOnce({ ...buildJournaledCall(), key: other }, neverAborted);
    expect(await journal.close(other)).toMatchObject({ state: 'finished', reply: OK });
  });

  it('sends once when there are concurrent requests', async () => {
    const answers = await Promise.all(
      Array.from({ length: 8 }, () => journal.sendOnce(buildJournaledCall(), neverAborted)),
    );
    expect(answers.filter(({ kind }) => kind === 'ran')).toHaveLength(1);
    expect(answers.filter(({ kind }) => kind === 'already')).toHaveLength(7);
    expect(sent).toBe(1);
  });

  it('claims the key on disk before sending', async () => {
    let seen: unknown;
    const readDuringSend = async () => {
      seen = await journal.read(KEY);
      return OK;
    };
    await journal.sendOnce(buildJournaledCall(readDuringSend), neverAborted);
    expect(seen).toMatchObject({ state: 'started' });
  });

  it('keeps only the start of a long response', async () => {
    const answer = await journal.sendOnce(
      buildJournaledCall({ status: 200, body: 'x'.repeat(1_000_000) }),
      neverAborted,
    );
    expect(answer.kind === 'ran' && answer.reply.body.length).toBe(16_384);
  });

  it('treats an exception from the sender as no response', async () => {
    const broken = () => Promise.reject(new Error('socket hang up'));
    expect(await journal.sendOnce(buildJournaledCall(broken), neverAborted)).toEqual({
      kind: 'ran',
      reply: { status: null, body: '', failure: 'Error: socket hang up' },
    });
  });

  it('sends nothing when already aborted, and leaves the key usable', async () => {
    expect(await journal.sendOnce(buildJournaledCall(), AbortSignal.abort())).toEqual({
      kind: 'not-run',
      reason: 'the request was canceled before it was sent',
    });
    expect(await journal.read(KEY)).toEqual({ state: 'none' });
    expect(await journal.sendOnce(buildJournaledCall(), neverAborted)).toMatchObject({ kind: 'ran' });
  });

  it('sends nothing when the machine was suspended before the send', async () => {
    let now = 0;
    const clock = () => {
      now += 11_000;
      return now;
    };
    const slept = createHttpJournal({ objects: openFolder(dir), now: clock });
    const reply = { status: null, body: '', failure: 'the worker stalled before sending the request', sent: false };
    expect(await slept.sendOnce(buildJournaledCall(), neverAborted)).toEqual({ kind: 'ran', reply });
    expect(await journal.read(KEY)).toMatchObject({ state: 'finished', reply });
    expect(sent).toBe(0);
  });

  it('sends nothing when the journal cannot be written', async () => {
    await writeFile(join(dir, 'file'), '');
    const blocked = createHttpJournal({ objects: openFolder(join(dir, 'file')), now: Date.now });
    expect(await blocked.sendOnce(buildJournaledCall(), neverAborted)).toEqual({
      kind: 'not-run',
      reason: 'the journal could not be written (ENOTDIR)',
    });
    expect(sent).toBe(0);
  });

  it('never resends a call whose sender got SIGKILL before the response', async () => {
    let arrived = 0;
    const server = createServer(() => {
      arrived += 1;
    });
    const url = await startListening(server);
    const sender = spawn(process.execPath, ['--input-type=module', '-e', SENDER, dir, url], { stdio: 'ignore' });
    try {
      await until('the call to arrive', () => (arrived > 0 ? true : undefined));
      sender.kill('SIGKILL');
      await new Promise((resolve) => sender.once('exit', resolve));
      expect(await journal.read(KEY)).toMatchObject({ state: 'started' });
      expect(await journal.sendOnce(buildJournaledCall(), neverAborted)).toMatchObject({
        kind: 'already',
        entry: { state: 'started' },
      });
      expect([arrived, sent]).toEqual([1, 0]);
    } finally {
      sender.kill('SIGKILL');
      server.closeAllConnections();
      server.close();
    }
  });
});

const startListening = (server: Server): Promise<string> =>
  new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)),
  );

/** Script that sends one HTTP call through the compiled journal module. */
const SENDER = `
  import { openFolder } from ${JSON.stringify(compiledFile('src/evidence/folder.ts'))};
  import { createHttpJournal } from ${JSON.stringify(compiledFile('src/host/http-journal.ts'))};
  const [dir, url] = process.argv.slice(1);
  const send = async () => ({ status: (await fetch(url, { method: 'POST' })).status, body: '' });
  await createHttpJournal({ objects: openFolder(dir), now: Date.now }).sendOnce(
    { key: ${JSON.stringify(KEY)}, call: ${JSON.stringify(CALL)}, timeoutMs: 60000, send },
    new AbortController().signal,
  );
`;
