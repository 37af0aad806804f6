import { expect, it } from '@jest/globals';
import { listFailingFingerprints } from '../../activities/health.js';

it('treats a condition that is still within its `for` duration as predating the repair', () => {
  const check = () => ({ invariant: 'slow', known: true, broken: [{ target: 'a' }], pending: ['b'] });
  const subject = { name: 'db', checks: [{ name: 'slow', use: 'files', check }] };
  expect(listFailingFingerprints(subject, {})).toEqual(['db:slow:a', 'db:slow:b']);
});
