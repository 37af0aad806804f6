import { expect, it } from '@jest/globals';
import { FreeSql } from '../../../src/checks/queries/free-sql.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { NO_SELF } from './fixtures.js';

it('names a database that the read-only role cannot use, and runs no statement there', async () => {
  let runs = 0;
  const host: Host = {
    name: 'here',
    async run({ sink }) {
      const isFirst = ++runs === 1;
      sink?.(Buffer.from(isFirst ? 'format: tsv\ngrant\n' : 'access denied\n'));
      return { ...EMPTY_OUTCOME, exitCode: isFirst ? 0 : 1 };
    },
  };
  const open = { hosts: new Map([['here', host]]) } as unknown as OpenSubject;
  const settings = { command: 'client "$MEDIC_DATABASE"', check: 'show grants', setup: '-' };
  const sql = new FreeSql(settings, { open, self: NO_SELF, env: {}, now: () => 0 });
  const node = { name: 'a', role: 'primary', parameters: { host: 'here' } };
  expect(await sql.checkRole(node)).toEqual({ kind: 'read-only' });
  expect(await sql.run('select 1', node, new AbortController().signal, 'shop')).toEqual({
    kind: 'unavailable',
    reason: expect.stringMatching(/could not use the database shop on a .*access denied/),
  });
  expect(runs).toBe(2);
});
