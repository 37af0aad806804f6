import { expect, it } from '@jest/globals';
import { redactLines, redactValue } from '../../../src/drift/snapshot/secrets.js';

it("redacts a password in a container's command", () => {
  const command = JSON.stringify(['redis-server', '--requirepass', 'hunter2']);
  expect(redactValue('Cmd', command, [])).toMatch(/^\["redis-server","--requirepass","\[redacted\]"\]\0/);
});

it.each(['/Ab3', '/Ab3/x', '$ecret1', '"$ecret1"'])('redacts the password %s', (password) => {
  expect(redactLines(`requirepass ${password}`, [])?.join()).not.toMatch(/Ab3|ecret1/);
  expect(redactValue('requirepass', password, [])).not.toMatch(/Ab3|ecret1/);
});

it.each(['ssl_certificate_key /etc/ssl/a.key;', `requirepass \${REDIS_PASS}`])('keeps the line %s', (line) => {
  expect(redactLines(line, [])).toEqual([line]);
});
