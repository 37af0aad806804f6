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
