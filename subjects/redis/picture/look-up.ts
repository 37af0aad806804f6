import type { Instant, Target } from '../../../src/domain/ids.js';
import { type Gap, gap, type Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import type { Reach, RedisPicture, Sentinel, Server, ServerInfo, Watched } from '../picture.js';
import { PROFILES, type RedisLimits } from '../profiles.js';

export const limitsOf = ({ profile }: RedisPicture): RedisLimits => PROFILES[profile].limits;

export const serverNamed = ({ servers }: RedisPicture, name: Target): Server | null =>
  servers.find((server) => server.name === name) ?? null;

/** A server or a Sentinel. */
export const nodeNamed = ({ servers, sentinels }: RedisPicture, name: Target): Server | Sentinel | null =>
  [...servers, ...sentinels].find((node) => node.name === name) ?? null;

/** The host's word on the process of a server or a Sentinel. */
export const witnessOf = (picture: RedisPicture, name: Target): Reading<ProcessStatus> =>
  nodeNamed(picture, name)?.witness ?? notInPicture(picture, name);

const notInPicture = ({ at }: RedisPicture, name: Target): Gap =>
  gap(`${name} is not in the cluster state`, { at, source: 'picture' });

export const doesAnswer = ({ reach }: { readonly reach: Reading<Reach> }): boolean =>
  reach.known && reach.value.kind === 'answers';

/** Nobody is there; one that refuses us is. */
export const isSilent = ({ reach }: { readonly reach: Reading<Reach> }): boolean =>
  reach.known && reach.value.kind === 'silent';

/** What it says, or said last. */
export const lastInfo = ({ info, before }: Server): ServerInfo | null => (info.known ? info.value : before);

/** The names of all sets, each once. */
export const setsIn = ({ servers }: RedisPicture): readonly Target[] => [...new Set(servers.map(({ set }) => set))];

export const serversOf = ({ servers }: RedisPicture, set: Target): readonly Server[] =>
  servers.filter((server) => server.set === set);

/** Those that take writes now. */
export const primariesOf = (picture: RedisPicture, set: Target): readonly Server[] =>
  serversOf(picture, set).filter(({ info }) => info.known && info.value.role === 'primary');

/** How the Sentinels see a set; empty: none watches it. */
export const watchedAs = ({ sentinels }: RedisPicture, set: Target): readonly Watched[] =>
  sentinels.flatMap(({ watched }) => (watched.known ? watched.value.filter((one) => one.set === set) : []));

/** Milliseconds from then to the picture. */
export const ageIn = ({ at }: RedisPicture, then: Instant): number => Date.parse(at) - Date.parse(then);
