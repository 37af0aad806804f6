import { expect, it } from '@jest/globals';
import { showsFault } from '../../../src/domain/diagnosis/probe-verdict.js';
import { CONFIG_READ, type ShellCall } from '../../../src/domain/diagnosis/query.js';
import { readWithIncludes } from '../../../src/host/config-read.js';

const call: ShellCall = { kind: 'shell', host: 'db', command: `${CONFIG_READ} /etc/db.conf` };
const MISSING = 'grep: /etc/a: No such file or directory\n';

it.each([
  ['read', 0, '/etc/a:1:limit=9\n', 'no'],
  ['empty', 1, '', 'no'],
  ['missing', 2, MISSING, 'no'],
  ['unreadable', 2, 'grep: /etc/a: Permission denied\n', 'unknown'],
  ['damaged', 2, `${MISSING}grep: /etc/b: Input/output error\n`, 'unknown'],
  ['slow', 124, '', 'unknown'],
  ['refused', 0, '', 'unknown'],
  ['partly read', 2, '/etc/a:1:limit=1\ngrep: /etc/b: Permission denied\n', 'yes'],
])('probes for a setting when the included files are %s', async (kind, exit, output, verdict) => {
  const { body, ...result } = await readWithIncludes(call, {
    run: async (one) => (one === call ? { exit: 0, body: '1:include a\n2:include b\n' } : { exit, body: output }),
    isAllowed: () => kind !== 'refused',
  });
  const evidence = { ...result, call, bytes: body.length };
  expect(showsFault({ result: 'contains', text: 'limit=1' }, { evidence, body })).toBe(verdict);
});
