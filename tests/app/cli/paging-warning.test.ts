import { expect, it } from '@jest/globals';
import { resolveValidatedConfig } from '../../../app/cli/config-file.js';
import { withFile } from '../../src/config/config-file.js';

const PAGER = 'version: 1\nnotify: [{ name: pager, type: pagerduty, routingKey: { env: KEY } }]\n';
const INTAKE = 'intake: { token: { env: TOKEN } }\n';

it.each([
  [INTAKE, 1],
  [`${INTAKE}waits: { pageForAlerts: false }`, 0],
  ['', 0],
])('warns at start-up until a team that forwards alerts has said who pages (%j)', async (settings, count) => {
  const lines: string[] = [];
  await withFile('medic.yaml', PAGER + settings, (path) =>
    resolveValidatedConfig(path, { err: (line) => lines.push(line) }),
  );
  expect(lines.filter((line) => line.includes('pageForAlerts'))).toHaveLength(count);
});
