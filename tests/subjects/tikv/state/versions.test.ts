import { describe, expect, it } from '@jest/globals';
import { describeMixedVersions } from '../../../../subjects/tikv/state/versions.js';
import { healthy, leadership, pdStore, withStore } from '../states.js';

const withVersions = (ofPd: string, ...ofStores: string[]) =>
  ofStores.reduce(
    (state, version, i) => withStore(state, `tikv-${i}`, { pd: pdStore(`${i + 1}`, { version }) }),
    healthy({ leadership: leadership({ version: ofPd }) }),
  );

describe('an unfinished upgrade', () => {
  it('is detected when store versions differ from each other, or from PD by more than a patch version', () => {
    expect(describeMixedVersions(withVersions('v8.5.5', '8.5.5', '8.5.8', '8.5.8', '8.5.8'))).toEqual([
      '8.5.5',
      '8.5.8',
    ]);
    expect(describeMixedVersions(withVersions('v8.5.5', '7.5.1', '7.5.1', '7.5.1', '7.5.1'))).toEqual([
      '7.5.1',
      '8.5.5',
    ]);
  });

  it('is not inferred from a different PD patch version, which clusters often run permanently', () => {
    expect(describeMixedVersions(withVersions('v8.5.5', '8.5.8', '8.5.8', '8.5.8', '8.5.8'))).toEqual([]);
  });
});
