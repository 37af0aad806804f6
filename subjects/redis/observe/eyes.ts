import { instant, type Target } from '../../../src/domain/ids.js';
import type { ProfileName } from '../../../src/domain/profile.js';
import { busyWords, isTooSlowFor, type SlowdownWatch, startSlowdownWatch } from '../../../src/host/slowdown.js';
import type { SubjectEyes, Tier } from '../../../src/subject/protocol.js';
import type { StatusOf } from '../../shared/processes/look.js';
import type { Service } from '../../shared/processes/manager.js';
import type { RedisPicture } from '../picture.js';
import { PROFILES } from '../profiles.js';
import { compose, copiesIn, type Named, nodesIn } from './compose.js';
import { connectionTo, type RedisAccess } from './connection.js';
import { createDoor } from './door.js';
import { type Kept, type NodeLook, watchNode } from './node.js';
import { createRoster } from './roster.js';
import { createSets } from './sets.js';

export interface RedisEyesOptions {
  /** `host:port` of servers or Sentinels: some are enough, the others are found through them. */
  readonly addresses: readonly string[];
  /** Ways to talk to one; the first that it takes is used. Absent: without a password, without TLS. */
  readonly access?: () => readonly RedisAccess[];
  /** Absent: each is named by its address. */
  readonly nameOf?: (address: string) => Target;
  readonly profile: ProfileName;
  /** The word of the hosts on their processes. */
  readonly askHosts: (nodes: readonly Named[], tier: Tier, signal?: AbortSignal) => Promise<StatusOf>;
  /** What runs them; see `RedisPicture.units`. Absent: `labctl` does. */
  readonly unitsOf?: (nodes: readonly Named[]) => readonly Service[];
  /** What was known when Medic ended. */
  readonly kept?: readonly Kept[];
  /** Hears of what is worth keeping, when it changes. */
  readonly keep?: (kept: readonly Kept[]) => Promise<void>;
  /** Epoch ms. */
  readonly clock: () => number;
  /** How busy this machine is; closed with the eyes. Absent: measured. */
  readonly slowdown?: SlowdownWatch;
}

/** Looks at a Redis. It remembers counters, settings and who was there, and should therefore live as long as its process. */
export function createRedisEyes(options: RedisEyesOptions): SubjectEyes<RedisPicture> {
  const { addresses: given, access = () => [{}], nameOf = (address: string) => address } = options;
  const { profile, clock, askHosts, unitsOf, kept = [], slowdown = startSlowdownWatch() } = options;
  const { requestMs, sampleMs } = PROFILES[profile].watch;
  const roster = createRoster({
    ...{ given, kept, clock },
    watch: (one) =>
      watchNode({
        ...{ kept: one, clock },
        connection: connectionTo({ address: one.address, access, timeoutMs: requestMs }),
        times: { countsMs: 2 * sampleMs, syncsMs: 60 * sampleMs },
      }),
  });
  const setsOf = createSets();
  const remember = createMemory(options.keep);
  let last: RedisPicture | null = null;

  return {
    async observe(tier, signal) {
      const at = instant(clock());
      const looks = await roster.look(tier, signal);
      const found = nodesIn(looks, { given, nameOf });
      const statusOf = await askHosts(found.nodes, tier, signal);
      const slower = slowdown.worst();
      last = {
        ...{ at, profile },
        ...compose({ ...found, at, statusOf, sets: setsOf(copiesIn(found)) }),
        ...(unitsOf && { units: unitsOf(found.nodes) }),
        ...(isTooSlowFor(profile, slower) && { busy: busyWords(slower) }),
      };
      await remember(looks);
      return last;
    },
    http: createDoor({ picture: () => last, connectionAt: (address) => roster.node(address)?.connection }),
    async close() {
      roster.close();
      slowdown.close();
    },
  };
}

/** Counters change with each look, and are not worth a write. */
function createMemory(keep: RedisEyesOptions['keep']): (looks: readonly NodeLook[]) => Promise<void> {
  let written = '';
  return async (looks) => {
    const kept = looks.flatMap(({ address, kind, before, settings }) =>
      kind === null ? [] : [{ address, kind, before, settings: settings.known ? settings.value : null }],
    );
    const text = JSON.stringify(kept.map(({ before, ...rest }) => ({ ...rest, role: before?.role })));
    if (text === written) return;
    written = text;
    await keep?.(kept);
  };
}
