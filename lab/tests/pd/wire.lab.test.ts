import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { describe, expect, it } from '@jest/globals';
import { statsFromWire, type WireStoreStats } from '../../pd/rpc/wire.js';
import { PDPB_FILE } from '../../pdpb.js';

const { StoreHeartbeat } = loadSync(PDPB_FILE, {
  longs: String,
  enums: String,
  bytes: Buffer,
  defaults: true,
  keepCase: true,
})['pdpb.PD'] as ServiceDefinition;

describe('the body of a store heartbeat', () => {
  it("keeps the sender's network slow scores through serialization", () => {
    const sent = StoreHeartbeat!.requestSerialize({ stats: { store_id: 1, network_slow_scores: { 4: 99, 4014: 2 } } });
    const { stats } = StoreHeartbeat!.requestDeserialize(sent) as { stats: WireStoreStats };
    expect(statsFromWire(stats).networkSlowScores).toEqual({ 4: 99, 4014: 2 });
  });
});
