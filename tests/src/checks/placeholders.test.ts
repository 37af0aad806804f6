import { expect, it } from '@jest/globals';
import { fillTemplate } from '../../../src/checks/sources/placeholders.js';

it.each([
  ['http', 'http://{{v}}/health', '[fd00::1]:80', 'http://[fd00::1]:80/health'],
  ['http', 'http://{{v}}:80/', 'fd00::1', 'http://[fd00::1]:80/'],
  ['http', 'http://db/{{v}}?n={{ v }}', 'a/b&c#d', 'http://db/a%2Fb%26c%23d?n=a%2Fb%26c%23d'],
  ['api', 'redis {{v}} GET /X/{{v}}', 'db:1', 'redis db:1 GET /X/db%3A1'],
  ['command', 'ping {{v}} "{{v}}" \'{{v}}\'', '[::1]', `ping '[::1]' "[::1]" '[::1]'`],
  ['promql', 'up{a="{{v}}"}', 'x"} or y{z="\\', 'up{a="x\\"} or y{z=\\"\\\\"}'],
  ['promql', 'up{a="b", c=~"{{v}}:.*"}', '10.0.0.1', 'up{a="b", c=~"10\\\\.0\\\\.0\\\\.1:.*"}'],
] as const)('escapes a value in the %s source %s', (kind, template, v, text) => {
  expect(fillTemplate({ kind, template }, { v })).toEqual({ kind: 'filled', text });
});

it.each([
  ['http', 'http://{{v}}/', 'other@db/x'],
  ['http', 'http://db/a/{{v}}/b', '..'],
  ['api', 'redis {{v}} GET /INFO', 'db GET /KEYS'],
  ['command', 'cat {{v}}', 'a; reboot'],
  ['command', 'cat "{{v}}"', '$(reboot)'],
  ['command', "psql -c 'select {{v}}'", "'x"],
  ['command', 'sort {{v}}', '-o/etc/hosts'],
  ['command', 'cat {{missing}}', 'a'],
  ['promql', 'up > {{v}}', '1 or up'],
] as const)('does not read the %s source %s with the value %s', (kind, template, v) => {
  expect(fillTemplate({ kind, template }, { v })).toMatchObject({ kind: 'unavailable' });
});
