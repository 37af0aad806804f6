import { expect, it } from '@jest/globals';
import { createAlertmanager } from '../../../src/tools/alertmanager.js';

it.each([
  ['/api/v2/alerts?active=true', 'no alerts firing'],
  ['/api/v2/silences', null],
])('summarises an empty response to %s as %p', (path, expected) => {
  const tool = createAlertmanager({ url: 'http://alertmanager.test' }, {});
  expect(tool.describe?.({ kind: 'http', method: 'GET', api: 'alertmanager', path }, '[]')).toBe(expected);
});
