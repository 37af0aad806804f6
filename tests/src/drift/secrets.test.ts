import { expect, it } from '@jest/globals';
import { NodeSecrets } from '../../../src/drift/snapshot/node-secrets.js';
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

it("makes only the queries on a related node's host wait for its secrets", async () => {
  const [secrets, order] = [new NodeSecrets(), [] as string[]];
  secrets.track(new Promise((resolve) => setImmediate(() => resolve(order.push('read')))), 'slow');
  await Promise.all(
    ['slow', 'quick'].map((host) => secrets.refresh(host, 0, async () => {}).then(() => order.push(host))),
  );
  expect(order).toEqual(['quick', 'read', 'slow']);
});
