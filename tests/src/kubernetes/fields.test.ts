import { expect, it } from '@jest/globals';
import { diffFields, setField } from '../../../src/kubernetes/fields.js';

it.each([
  ['c[web].image', { c: [{ name: 'web', image: 'a' }] }, { c: [{ name: 'web', image: 'b' }] }],
  ['c[web].env[A]', { c: [{ name: 'web', env: [{ name: 'A' }] }] }, { c: [{ name: 'web' }] }],
  ['c[side]', { c: [{ name: 'web' }] }, { c: [{ name: 'side' }, { name: 'web' }] }],
  ['ports[0].port', { ports: [{ port: 1 }] }, { ports: [{ port: 2 }] }],
  ['ports', { ports: [{ port: 1 }] }, { ports: [{ port: 1 }, { port: 2 }] }],
  ['args', { args: ['a', 'b'] }, { args: ['b', 'a'] }],
  ['data[app.conf]', { data: { 'app.conf': 'a' } }, {}],
  ['data.constructor', { data: {} }, { data: { constructor: 'a' } }],
])('finds and restores a change to %s', (path, before: object, after: object) => {
  const changes = diffFields(before, after);
  expect(changes.map((one) => one.path)).toEqual([path]);
  expect(setField(after, path, changes[0]?.before)).toEqual(before);
});
