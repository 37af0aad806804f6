import { describe, expect, it } from '@jest/globals';
import { checkHistory } from '../../../../bench/lab/linearizability/history.js';
import type { Operation } from '../../../../bench/lab/linearizability/operation.js';

const buildWritesTo = (key: string): Operation[] => [
  { kind: 'write', key, value: 'a', calledAt: 0, returnedAt: 1 },
  { kind: 'write', key, value: 'b', calledAt: 2, returnedAt: 3 },
  { kind: 'read', key, value: 'b', calledAt: 4, returnedAt: 5.25 },
];
const staleRead: Operation = { kind: 'read', key: 'y', value: 'a', calledAt: 6, returnedAt: 7 };

describe('checkHistory', () => {
  it('treats each key as a separate register', () => {
    expect(checkHistory([...buildWritesTo('x'), ...buildWritesTo('y')])).toMatchObject({
      broken: [],
      keys: 2,
      operations: 6,
    });
  });

  it('reports the broken key, the impossible response and the surrounding operations', () => {
    const { broken } = checkHistory([...buildWritesTo('x'), ...buildWritesTo('y'), staleRead]);
    expect(broken).toEqual([
      {
        key: 'y',
        message: [
          'y: no valid ordering of operations explains read "a" 6..7; the key could have contained "b"',
          '  write "a" 0..1',
          '  write "b" 2..3',
          '  read "b" 4..5.25',
          '  read "a" 6..7',
        ].join('\n'),
      },
    ]);
  });
});
