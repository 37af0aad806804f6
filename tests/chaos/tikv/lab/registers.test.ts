import { expect, it } from '@jest/globals';
import { startRegisterClients } from '../../../../chaos/tikv/lab/registers.js';
import { until } from '../../../support/until.js';

it("detects a lost write in every region through the trial's clients", async () => {
  const written = new Set<string>();
  const keys = (name: string) => Array.from({ length: 24 }, (_, region) => `${region}-${name}`);
  const forgetful = {
    keys,
    write: async (key: string) => written.add(key).size > 0,
    read: async () => null,
    close() {},
  };
  const clients = startRegisterClients(forgetful, 'steady');
  await until('a write to each', () => written.size === 24 || undefined, { seen: () => [...written] }).finally(
    clients.stop,
  );
  expect(await clients.stop()).toHaveLength(24);
});

it('counts a failed request in the period in which it was sent', async () => {
  const answers: ((ok: boolean) => void)[] = [];
  const clients = startRegisterClients(
    {
      keys: (name) => Array.from({ length: 1_000 }, (_, region) => `${region}-${name}`),
      write: () => new Promise((resolve) => answers.push(resolve)),
      read: async () => null,
      close() {},
    },
    'light',
  );
  await until('a write', () => answers[0]);
  const first = clients.takeStats();
  for (const answer of answers) answer(false);
  await clients.stop();
  expect(await first).toMatchObject({ asked: answers.length, failed: answers.length });
  expect(await clients.takeStats()).toMatchObject({ asked: 0, failed: 0 });
});
