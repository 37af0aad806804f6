import { describe, expect, it } from '@jest/globals';
import { parseByteSize } from '../../../../src/domain/text/size.js';

describe('a byte size', () => {
  it.each([
    ['512', 512, 512],
    ['0B', 0, 0],
    ['64mb', 64e6, 64 * 2 ** 20],
    ['2 G', 2e9, 2 ** 31],
    ['512Mi', 2 ** 29, 2 ** 29],
    ['1.5GiB', 1.5 * 2 ** 30, 1.5 * 2 ** 30],
    ['.5Ki', 512, 512],
  ])('%s is %d with decimal units and %d with binary units', (text, decimal, binary) => {
    expect([parseByteSize(text, 1000), parseByteSize(text, 1024)]).toEqual([decimal, binary]);
  });

  it.each(['', 'GiB', '-1k', '1e9', '1.2.3M', '10 parsecs', '9'.repeat(400)])(
    'is not read from invalid text %#',
    (text) => {
      expect(parseByteSize(text, 1024)).toBeNull();
    },
  );
});
