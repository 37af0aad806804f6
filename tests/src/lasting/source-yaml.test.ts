import { expect, it } from '@jest/globals';
import { readDocuments } from '../../../src/lasting/source-yaml.js';

it('applies merge keys to both the data and the leaves of a manifest', () => {
  const text =
    'a: &a { name: oven, zone: eu }\nb: &b { name: mixer, tier: web }\nmetadata: { zone: us, <<: [*a, *b] }\n';
  const [document] = readDocuments({ path: 'oven.yaml', text });
  const metadata = { name: 'oven', zone: 'us', tier: 'web' };
  expect(document?.data).toMatchObject({ metadata });
  const leaves = document?.leaves.filter(({ keys }) => keys[0] === 'metadata') ?? [];
  expect(Object.fromEntries(leaves.map(({ keys, value }) => [keys[1], value]))).toEqual(metadata);
});
