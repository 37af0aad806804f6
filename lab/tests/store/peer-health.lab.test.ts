import { describe, expect, it } from '@jest/globals';
import type { PeerMeta } from '../../store/layout.js';
import { getPeerHealth } from '../../store/peer-health.js';

const voter = (id: number, storeId: number): PeerMeta => ({ id, storeId, role: 'Voter' });

const region = {
  id: 10,
  startKey: '',
  endKey: '',
  confVer: 3,
  version: 24,
  peers: [voter(11, 1), voter(12, 2), voter(13, 3)],
};

const computePeerHealth = (matches: Record<number, number>, silent: Record<number, number> = {}) =>
  getPeerHealth({
    region,
    selfPeerId: 11,
    progress: new Map(Object.entries(matches).map(([id, match]) => [id, { match }])),
    truncatedIndex: 5,
    silentMs: (id) => silent[id] ?? 0,
    peerDownMs: 120_000,
  });

describe('peer health as reported by the leader', () => {
  it('reports nothing when both followers have reached the truncated index', () => {
    expect(computePeerHealth({ 12: 5, 13: 9 })).toEqual({ pending: [], down: [] });
  });

  it('marks a peer as pending if a new leader has not heard from it', () => {
    expect(computePeerHealth({ 12: 9, 13: 0 }).pending).toEqual([voter(13, 3)]);
  });

  it('does not mark a dead peer as pending while the leader is unchanged and has not truncated its log past the peer', () => {
    expect(computePeerHealth({ 12: 9, 13: 6 }, { 13: 60_000 })).toEqual({ pending: [], down: [] });
  });

  it('marks a peer as down once its silence reaches the limit, with the duration in seconds', () => {
    expect(computePeerHealth({ 12: 9, 13: 6 }, { 13: 119_999 }).down).toEqual([]);
    expect(computePeerHealth({ 12: 9, 13: 6 }, { 13: 120_500 }).down).toEqual([
      { peer: voter(13, 3), downSeconds: 120 },
    ]);
  });

  it('never reports the leader itself', () => {
    expect(computePeerHealth({ 12: 0, 13: 0 }, { 11: 1e9 }).pending.map((peer) => peer.id)).toEqual([12, 13]);
    expect(computePeerHealth({ 12: 0, 13: 0 }, { 11: 1e9 }).down).toEqual([]);
  });
});
