import { describe, expect, it } from '@jest/globals';
import { TIKV_LAB } from '../../../chaos/tikv/lab/type.js';
import { parseLabdOptions } from '../../../lab/labd/options.js';

describe('the TiKV lab', () => {
  it('passes its sizes in the format that its daemon accepts', () => {
    const { script, args } = TIKV_LAB.program({ dir: '/x/lab', profile: 'real', shape: { stores: 5, regionMib: 96 } });
    expect(script).toBe('lab/labd/main.ts');
    expect(parseLabdOptions(args)).toMatchObject({
      dir: '/x/lab',
      profile: 'real',
      parentLink: 'pipe',
      requestedShape: { stores: 5, regionMib: 96 },
    });
  });

  it('provides the cluster spec that each of its faults needs', () => {
    for (const { name, wants = {} } of TIKV_LAB.faults) {
      const { args } = TIKV_LAB.program({ dir: '/x/lab', shape: { stores: 4, ...wants } });
      expect([name, parseLabdOptions(args).requestedShape]).toEqual([
        name,
        expect.objectContaining({ stores: 4, ...wants }),
      ]);
    }
  });
});
