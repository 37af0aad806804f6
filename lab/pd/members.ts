import { createHash } from 'node:crypto';

/** Token that etcd hashes into every member ID (PD: `initial-cluster-token`). */
const CLUSTER_TOKEN = 'pd-cluster';

/** One member of the PD group. Membership is fixed at first start and can only shrink afterwards. */
export interface Member {
  readonly name: string;
  /** A uint64 as a decimal string, because it does not fit in a JavaScript number. */
  readonly memberId: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
}

export interface MemberUrls {
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
}

/** Returns the members sorted by ID, as etcd lists them. This differs from name order. */
export function buildMembers(urls: readonly MemberUrls[]): Member[] {
  return urls
    .map((urls) => ({ ...urls, memberId: computeMemberId(urls.peerUrl) }))
    .sort((a, b) => (BigInt(a.memberId) < BigInt(b.memberId) ? -1 : 1));
}

/** Returns the members that have not been removed from the group. */
export function listRemainingMembers(members: readonly Member[], removed: readonly string[]): readonly Member[] {
  return members.filter(({ name }) => !removed.includes(name));
}

/** Computes etcd's member ID, which is the first 8 bytes of the SHA-1 of the peer URL and the token. */
function computeMemberId(peerUrl: string): string {
  return createHash('sha1').update(peerUrl).update(CLUSTER_TOKEN).digest().readBigUInt64BE(0).toString();
}

/**
 * Generates a cluster ID as PD does, with Unix seconds in the high 32 bits and random low 32 bits.
 *
 * @returns A uint64 as a decimal string.
 */
export function newClusterId(options: { readonly unixSeconds: number; readonly random: number }): string {
  return ((BigInt(options.unixSeconds) << 32n) | BigInt(Math.floor(options.random * 2 ** 32))).toString();
}
