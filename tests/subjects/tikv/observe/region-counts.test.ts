import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import type { PdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import { countRegions } from '../../../../subjects/tikv/observe/region-counts.js';

const SILENT_STORE_RECORDINGS = 'tests/fixtures/pd-recordings/store-silent';

interface RecordedExchange {
  readonly response: { readonly status: number; readonly body: unknown };
}

/**
 * Replays responses from a real PD whose store 4 was not responding. Entries in `changed` replace recorded responses.
 */
function recordedPd(changed: Readonly<Record<string, unknown>> = {}): PdClient {
  return {
    request: async ({ path }) => {
      const name = path.slice('/pd/api/v1/'.length);
      const file = `${SILENT_STORE_RECORDINGS}/GET_pd.api.v1.${name.replaceAll('/', '.')}~down.json`;
      const { response } = JSON.parse(readFileSync(file, 'utf8')) as RecordedExchange;
      return { kind: 'answered', node: 'pd-0', status: 200, body: JSON.stringify(changed[name] ?? response.body) };
    },
    requestMember: async () => ({ kind: 'broken', why: 'not asked here' }),
  };
}

const count = (pd: PdClient) => countRegions({ pd, clock: () => 0 });

describe('region counts', () => {
  it('show which store has the down peers', async () => {
    const regions = await count(recordedPd());
    expect(regions.downPeer).toMatchObject({ value: 20 });
    expect(regions.downOn).toMatchObject({ value: { 4: 20 } });
  });

  it('exclude learners, which are pending while a replica moves', async () => {
    const learner = { id: 117, store_id: 2, role_name: 'Learner', role: 1, is_learner: true };
    const voter = { id: 118, store_id: 4, role_name: 'Voter' };
    const answer = { count: 2, regions: [{ pending_peers: [learner] }, { pending_peers: [learner, voter] }] };
    const regions = await count(recordedPd({ 'regions/check/pending-peer': answer }));
    expect(regions.pendingPeer).toMatchObject({ value: 1 });
    expect(regions.pendingOn).toMatchObject({ value: { 4: 1 } });
  });
});
