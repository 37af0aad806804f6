import { parseArgs } from 'node:util';
import { PROFILES, type Profile } from '../../subjects/tikv/profiles.js';

/** One of the cluster's initial stores, as listed on every store's command line. */
export interface SeedStore {
  readonly name: string;
  readonly address: string;
}

/** A store's parsed command-line arguments. */
export interface StoreArgs {
  readonly name: string;
  readonly dataDir: string;
  /** `host:port` for clients and other stores, like TiKV's 20160. */
  readonly address: string;
  /** `host:port` of the status port, like TiKV's 20180. */
  readonly statusAddress: string;
  /** Client URLs of all PD members. */
  readonly pd: readonly string[];
  /**
   * The cluster's timeouts and intervals. `--max-peer-down-ms` overrides how long a replica may be unresponsive before
   * it is reported as down (TiKV: `raftstore.max-peer-down-duration`).
   */
  readonly profile: Profile;
  readonly seeds: readonly SeedStore[];
  readonly regions: number;
  /** Minimum region size reported to PD, in MiB. */
  readonly regionMib: number;
  /**
   * True if the store's data is on a dedicated volume. The store then takes the volume's actual free space into
   * account.
   */
  readonly ownVolume: boolean;
}

/**
 * Parses a store's command line.
 *
 * @throws Error naming the option that is missing or malformed.
 */
export function parseStoreArgs(argv: readonly string[]): StoreArgs {
  const { values } = parseArgs({ args: [...argv], options: OPTIONS, strict: true });
  const need = (option: keyof typeof OPTIONS) => requireOption(option, values[option]);
  const names = need('seed-stores').split(',');
  const addresses = need('seed-addrs').split(',');
  if (names.length !== addresses.length) throw new Error('--seed-stores and --seed-addrs differ in length');
  return {
    name: need('name'),
    dataDir: need('data-dir'),
    address: need('addr'),
    statusAddress: need('status-addr'),
    pd: need('pd').split(','),
    profile: withPeerDownTimeout(parseProfile(need('profile')), values['max-peer-down-ms']),
    seeds: names.map((name, index) => ({ name, address: addresses[index] as string })),
    regions: Number(need('regions')),
    regionMib: Number(need('region-mib')),
    ownVolume: values['own-volume'] ?? false,
  };
}

const OPTIONS = {
  name: { type: 'string' },
  'data-dir': { type: 'string' },
  addr: { type: 'string' },
  'status-addr': { type: 'string' },
  pd: { type: 'string' },
  profile: { type: 'string' },
  'seed-stores': { type: 'string' },
  'seed-addrs': { type: 'string' },
  regions: { type: 'string' },
  'region-mib': { type: 'string', default: '0' },
  'max-peer-down-ms': { type: 'string' },
  'own-volume': { type: 'boolean' },
} as const;

function requireOption(option: string, value: string | boolean | undefined): string {
  if (typeof value !== 'string' || value === '') throw new Error(`--${option} is missing`);
  return value;
}

function parseProfile(name: string): Profile {
  if (name === 'real' || name === 'fast') return PROFILES[name];
  throw new Error(`--profile ${name}: must be real or fast`);
}

function withPeerDownTimeout(profile: Profile, text: string | undefined): Profile {
  if (text === undefined) return profile;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--max-peer-down-ms ${text}: must be a positive integer`);
  return { ...profile, cluster: { ...profile.cluster, peerDownMs: Number(text) } };
}
