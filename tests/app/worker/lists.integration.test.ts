import { readFileSync, statSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { openInstance } from '../../../app/instance/process/instance.js';
import { serveLists } from '../../../app/worker/lists.js';
import { fetchWorkerLists, listsFile } from '../../../app/worker/worker-client.js';
import { withHome } from '../../src/evidence/home.js';
import { createCommandRunner } from '../cli/command-runner.js';

const medic = createCommandRunner(['tickets']);
const ROW = {
  phase: 'escalated',
  symptom: 'silent',
  openedAt: '2026-01-02T03:04:05.000Z',
  belief: null,
  pending: null,
  waitsFor: 'a person',
};
const listManyTickets = async () => Array.from({ length: 5_000 }, (_, at) => ({ ...ROW, ticket: `tikv/${at + 1}` }));

/** Runs `use` with a temporary Medic home directory and a mock worker that serves the tickets from `running`. */
const withWorker = (running: typeof listManyTickets, use: (home: string) => Promise<void>) =>
  withHome(async (home) => {
    const instance = openInstance({ home });
    const server = await serveLists(home, { running, desks: async () => [], watchers: async () => null });
    await use(home).finally(() => server.close().then(instance.close));
  });

describe('the lists served by a worker', () => {
  it('are what `medic tickets` shows', () =>
    withWorker(
      async () => (await listManyTickets()).slice(0, 2),
      async (home) => {
        const { out } = await medic('tickets', '--home', home);
        expect(out.map((line) => line.split('\t').slice(0, 3).join(' '))).toEqual([
          'tikv/1 escalated silent',
          'tikv/2 escalated silent',
        ]);
      },
    ));

  it('are served in full only to callers who can read the token in the home directory', () =>
    withWorker(listManyTickets, async (home) => {
      const { port, token } = JSON.parse(readFileSync(listsFile(home), 'utf8'));
      const requestList = async (authorization: string) => {
        const answer = await fetch(`http://127.0.0.1:${port}/running`, { headers: { authorization } });
        return [answer.status, (await answer.json()).running?.length];
      };
      expect(statSync(listsFile(home)).mode & 0o777).toBe(0o600);
      expect(await Promise.all(['', 'Bearer other', `Bearer ${token}`].map(requestList))).toEqual([
        [401, undefined],
        [401, undefined],
        [200, 5_000],
      ]);
    }));

  it.each([
    ['fails', () => Promise.reject(new Error('unavailable'))],
    ['is not responding', () => new Promise<never>(() => {})],
  ])('are null rather than empty when Temporal %s', (_, running) =>
    withWorker(running, async (home) => expect(await fetchWorkerLists(home, ['running', 'desks'])).toBeNull()),
  );
});
