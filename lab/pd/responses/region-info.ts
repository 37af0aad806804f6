import type { Peer, RegionReport } from '../model.js';
import { octetStreamResponse, type PdResponse } from './response.js';

/** Builds a region list in PD's format. */
export function buildRegionListResponse(reports: readonly RegionReport[]): PdResponse {
  return octetStreamResponse({ count: reports.length, regions: reports.map(buildRegionInfo) });
}

/** PD's response for an unknown region. */
export const UNKNOWN_REGION = {
  id: 0,
  start_key: '',
  end_key: '',
  leader: { role_name: '' },
  cpu_usage: 0,
  written_bytes: 0,
  read_bytes: 0,
  written_keys: 0,
  read_keys: 0,
  approximate_size: 0,
  approximate_keys: 0,
};

/** Formats one region with the data that its leader last reported. */
export function buildRegionInfo(report: RegionReport): object {
  const { region, downPeers, pendingPeers } = report;
  return {
    id: region.id,
    start_key: region.startKey,
    end_key: region.endKey,
    epoch: { conf_ver: region.epoch.confVer, version: region.epoch.version },
    peers: region.peers.map(buildPeerInfo),
    leader: report.leader === null ? UNKNOWN_REGION.leader : buildPeerInfo(report.leader),
    ...(downPeers.length === 0
      ? {}
      : {
          down_peers: downPeers.map(({ peer, downSeconds }) => ({
            peer: buildPeerInfo(peer),
            down_seconds: downSeconds,
          })),
        }),
    ...(pendingPeers.length === 0 ? {} : { pending_peers: pendingPeers.map(buildPeerInfo) }),
    cpu_usage: 0,
    written_bytes: report.writtenBytes,
    read_bytes: report.readBytes,
    written_keys: report.writtenKeys,
    read_keys: report.readKeys,
    approximate_size: report.approximateSize,
    approximate_keys: report.approximateKeys,
  };
}

const ROLE_NUMBERS = { Voter: 0, Learner: 1, IncomingVoter: 2, DemotingVoter: 3 } as const;

function buildPeerInfo({ id, storeId, role }: Peer): object {
  return {
    role_name: role,
    ...(role === 'Learner' ? { is_learner: true } : {}),
    id,
    store_id: storeId,
    ...(role === 'Voter' ? {} : { role: ROLE_NUMBERS[role] }),
  };
}
