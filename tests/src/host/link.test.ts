import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { Link } from '../../../src/host/link.js';
import { createSshHost } from '../../../src/host/ssh.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

let hosts = 0;

/** A host whose reply arrives in parts, each at the given second. `@` stands for the command's marker. */
function createSlowHost() {
  const logins: string[] = [];
  let reply: Record<number, string> = {};
  const from: Host = {
    name: 'here',
    run: ({ command, input, sink, timeoutMs }, signal) =>
      new Promise((resolve) => {
        logins.push(command);
        const mark = /mark='(\S+)'/.exec(input ?? '')?.[1] ?? '';
        for (const [second, text] of Object.entries(reply))
          setTimeout(() => signal?.aborted || sink?.(Buffer.from(text.replace('@', mark))), Number(second) * 1_000);
        setTimeout(() => resolve({ ...EMPTY_OUTCOME, timedOut: true }), timeoutMs);
        signal?.addEventListener('abort', () => resolve({ ...EMPTY_OUTCOME, canceled: true }));
      }),
  };
  const host = createSshHost({ name: 'kv', address: `kv-${hosts++}`, from });
  async function run(parts: typeof reply) {
    reply = parts;
    const outcome = host.run({ command: 'true', timeoutMs: 5_000 });
    await jest.advanceTimersByTimeAsync(60_000);
    return outcome;
  }
  return { run, logins };
}

const [START, END] = ['@\n', '\n@ 0 exited 0\n'];
const trickle = (seconds: number) => Object.fromEntries(Array.from({ length: seconds }, (_, at) => [at + 1, 'x']));

it.each([
  ['a slow login leaves the command its whole timeout', { 6: START, 10: END }, { exitCode: 0, timedOut: false }],
  ['output that is still arriving is awaited', { 0: START, ...trickle(20), 21: END }, { exitCode: 0, bytes: 20 }],
  ['endless output is given up', { 0: START, ...trickle(55), 56: END }, { exitCode: null, timedOut: true }],
  [
    'output that stalls is kept, without an exit code',
    { 0: START, 1: 'part', 9: END },
    { exitCode: null, timedOut: true, canceled: false, head: 'part' },
  ],
])('%s', async (_, parts, outcome) => {
  expect(await createSlowHost().run(parts)).toMatchObject(outcome);
});

it('waits longer for a host that has been slow, but not for a silent one or for another host', async () => {
  const [slow, silent] = [createSlowHost(), createSlowHost()];
  await slow.run({ 4: START, 5: END });
  expect(await slow.run({ 10: START, 11: END })).toMatchObject({ exitCode: 0 });
  expect(slow.logins[1]).toMatch(/ConnectTimeout=20 .*ServerAliveCountMax=8 /);
  await silent.run({});
  expect(await silent.run({ 10: START, 11: END })).toMatchObject({ exitCode: null, timedOut: true });
  expect(silent.logins[1]).toContain('ConnectTimeout=5 ');
});

it('limits its patience, and forgets that a link was slow', () => {
  const link = new Link();
  link.noteStart(40_000);
  link.noteStart(10);
  expect(link.patience).toBe(5);
  jest.advanceTimersByTime(121_000);
  expect(link.patience).toBe(1);
});
