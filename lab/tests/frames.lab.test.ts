import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createFrameDecoder, encodeFrame, MAX_FRAME_BYTES } from '../frames.js';

describe('framed JSON', () => {
  it('round-trips however the byte stream is split', () => {
    fc.assert(
      fc.property(
        fc.array(fc.jsonValue(), { maxLength: 8 }),
        fc.array(fc.nat(40), { minLength: 1 }),
        (messages, cuts) => {
          const decode = createFrameDecoder();
          const stream = Buffer.concat(messages.map(encodeFrame));
          const decoded: unknown[] = [];
          for (let at = 0, turn = 0; at < stream.length; turn += 1) {
            const size = 1 + (cuts[turn % cuts.length] ?? 0);
            decoded.push(...decode(stream.subarray(at, at + size)));
            at += size;
          }
          expect(JSON.stringify(decoded)).toBe(JSON.stringify(messages));
        },
      ),
    );
  });

  it('is rejected when a frame header exceeds the maximum size', () => {
    const header = Buffer.alloc(4);
    header.writeUInt32BE(MAX_FRAME_BYTES + 1);
    expect(() => createFrameDecoder()(header)).toThrow('exceeds the maximum frame size');
  });
});
