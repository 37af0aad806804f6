import { expect, it } from '@jest/globals';
import { maskObject } from '../../../src/kubernetes/mask.js';

const GENERATED = 'aZ81kQp0Lm3Xv9Tt7Rw2Yb';

it.each([
  [GENERATED, { data: { '.env': `HOST=db\nSIGNER=${GENERATED}\n` } }],
  [GENERATED, { annotations: { host: 'db', copy: JSON.stringify({ env: [{ name: 'A', value: GENERATED }] }) } }],
  [
    'Summer2024',
    {
      env: [
        { name: 'HOST', value: 'db' },
        { name: 'WALLET_SEED', value: 'Summer2024' },
      ],
    },
  ],
])('masks only %s in %j', (secret, object) => {
  const text = JSON.stringify(maskObject(object));
  expect([text.includes(secret), text.includes('db')]).toEqual([false, true]);
});
