import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createRegionState, encodePut } from '../../store/kv.js';

describe('the state of a region', () => {
  it('is the same after restoring a snapshot as after applying the writes', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.string(), fc.string())), (writes) => {
        const original = createRegionState();
        for (const [key, value] of writes) original.apply(encodePut({ key, value }));
        const copy = createRegionState();
        copy.apply(encodePut({ key: 'old', value: 'gone after the restore' }));
        copy.restore(JSON.parse(JSON.stringify(original.rows())));
        for (const [key] of writes) expect(copy.get(key)).toBe(original.get(key));
        expect([copy.keys, copy.approximateBytes]).toEqual([original.keys, original.approximateBytes]);
      }),
    );
  });

  it("counts a key's bytes once, however often it is written", () => {
    const state = createRegionState();
    state.apply(encodePut({ key: 'abc', value: '12345' }));
    state.apply(encodePut({ key: 'abc', value: '1' }));
    expect([state.keys, state.approximateBytes]).toEqual([1, 4]);
  });

  it('returns null for a key that was never written, even after restoring an empty snapshot', () => {
    const state = createRegionState();
    state.restore([]);
    expect(state.get('nothing')).toBeNull();
  });
});
