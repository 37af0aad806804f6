import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../../../src/util/package-root.js';
import { DEFAULT_SETTINGS_CHECK } from '../../../../subjects/tikv/state/default-settings.js';

/** Reads a recorded response from a real PD. */
function readRecordedResponse(name: string) {
  const file = join(packageRoot(), 'tests', 'fixtures', 'pd-recordings', 'healthy', `GET_pd.api.v1.${name}.json`);
  return JSON.parse(readFileSync(file, 'utf8')).response.body;
}

describe('PD settings', () => {
  it('match the defaults in an unmodified cluster, apart from start-up options', () => {
    expect(
      DEFAULT_SETTINGS_CHECK.compare([readRecordedResponse('config'), readRecordedResponse('config.default')]),
    ).toEqual([]);
  });

  it('are reported with their default value when changed', () => {
    const config = structuredClone(readRecordedResponse('config'));
    config.schedule['max-snapshot-count'] = 1;
    config.replication['location-labels'] = 'zone';
    expect(DEFAULT_SETTINGS_CHECK.compare([config, readRecordedResponse('config.default')])).toEqual([
      { name: 'schedule.max-snapshot-count', value: '1', shipped: '64' },
      { name: 'replication.location-labels', value: 'zone', shipped: 'empty' },
    ]);
  });

  it("are not compared when PD's response has an unexpected format", () => {
    expect(DEFAULT_SETTINGS_CHECK.compare([null, 'no'])).toEqual([]);
  });
});
