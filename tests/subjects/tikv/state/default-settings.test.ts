import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../../../src/util/package-root.js';
import { DEFAULT_SETTINGS_CHECK } from '../../../../subjects/tikv/state/default-settings.js';

/** What a real PD answered. */
function recorded(name: string) {
  const file = join(packageRoot(), 'tests', 'fixtures', 'pd-recordings', 'healthy', `GET_pd.api.v1.${name}.json`);
  return JSON.parse(readFileSync(file, 'utf8')).response.body;
}

describe('the settings of PD', () => {
  it('are as shipped in a cluster that nobody touched, but for what it was started with', () => {
    expect(DEFAULT_SETTINGS_CHECK.compare([recorded('config'), recorded('config.default')])).toEqual([]);
  });

  it('that somebody changed are told with what PD ships with', () => {
    const config = structuredClone(recorded('config'));
    config.schedule['max-snapshot-count'] = 1;
    config.replication['location-labels'] = 'zone';
    expect(DEFAULT_SETTINGS_CHECK.compare([config, recorded('config.default')])).toEqual([
      { name: 'schedule.max-snapshot-count', value: '1', shipped: '64' },
      { name: 'replication.location-labels', value: 'zone', shipped: 'empty' },
    ]);
  });

  it('are not compared where PD answers something else', () => {
    expect(DEFAULT_SETTINGS_CHECK.compare([null, 'no'])).toEqual([]);
  });
});
