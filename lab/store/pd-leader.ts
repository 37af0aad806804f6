import { createPdStub, type PdStub, type PdStubOptions } from './pd-stub.js';

/** The PD leader as reported by one member. The reported leader may no longer be serving. */
export interface ReportedLeader {
  readonly clusterId: string;
  readonly url: string;
  /** Client URLs of all members listed in the response. */
  readonly members: readonly string[];
}

export interface FindLeaderOptions extends Omit<PdStubOptions, 'url'> {
  /** Client URLs of every member known so far. */
  readonly members: readonly string[];
  /**
   * The previous leader, which is queried only if no other member reports a leader. It may be frozen, or may still
   * consider itself the leader.
   */
  readonly oldLeader: string | null;
}

/** Queries the members for the current leader. Returns `null` if none of them knows it. */
export async function findLeader(options: FindLeaderOptions): Promise<ReportedLeader | null> {
  const others = options.members.filter((url) => url !== options.oldLeader);
  const named = await awaitFirstLeader(others.map((url) => queryMember(url, options)));
  if (named !== null || options.oldLeader === null) return named;
  return awaitFirstLeader([queryMember(options.oldLeader, options)]);
}

async function queryMember(url: string, options: FindLeaderOptions): Promise<ReportedLeader> {
  const stub = createPdStub({ ...options, url });
  try {
    return await fetchLeader(stub);
  } finally {
    stub.close();
  }
}

/**
 * Queries one member for the leader, and throws if it reports none. A member without quorum responds, but with no
 * leader.
 */
async function fetchLeader(stub: PdStub): Promise<ReportedLeader> {
  const { header, leader, members } = await stub.call('GetMembers', {});
  const url = leader?.client_urls[0];
  if (header === null || header.error !== null || url === undefined) throw new Error('names no leader');
  return { clusterId: header.cluster_id, url, members: members.flatMap((member) => member.client_urls) };
}

function awaitFirstLeader(answers: readonly Promise<ReportedLeader>[]): Promise<ReportedLeader | null> {
  return Promise.any(answers).catch(() => null);
}
