import { parseArgs } from 'node:util';
import type { ProfileName } from '../../src/domain/profile.js';
import { PROFILES, type Profile } from '../../subjects/tikv/profiles.js';
import { buildMembers, type Member, type MemberUrls } from './members.js';

/** A PD member's parsed command line. */
export interface PdArgs {
  readonly self: Member;
  readonly members: readonly Member[];
  readonly dataDir: string;
  readonly profile: Profile;
}

/** An invalid command line. The message states the problem and what is expected. */
export class InvalidArgsError extends Error {
  override readonly name = 'BadArgs';
}

const OPTIONS = {
  name: { type: 'string' },
  'data-dir': { type: 'string' },
  'client-url': { type: 'string' },
  'peer-url': { type: 'string' },
  'initial-cluster': { type: 'string' },
  'initial-clients': { type: 'string' },
  profile: { type: 'string', default: 'fast' },
} as const;

/**
 * Parses a PD member's command line, `--name pd-0 --data-dir D --client-url U --peer-url U --initial-cluster pd-0=U,...
 * --initial-clients pd-0=U,... --profile fast|real`.
 *
 * @throws InvalidArgsError for a missing or invalid value, or TypeError for an unknown option.
 */
export function parsePdArgs(argv: readonly string[]): PdArgs {
  const { values } = parseArgs({ args: [...argv], options: OPTIONS });
  const [name, dataDir] = [requireOption('name', values.name), requireOption('data-dir', values['data-dir'])];
  const peers = parseUrlList('initial-cluster', values['initial-cluster']);
  const clients = parseUrlList('initial-clients', values['initial-clients']);
  const urls = [...peers].map(([each, peerUrl]): MemberUrls => {
    const clientUrl = clients.get(each);
    if (clientUrl === undefined) throw new InvalidArgsError(`--initial-clients has no address for ${each}`);
    return { name: each, peerUrl, clientUrl };
  });
  const members = buildMembers(urls);
  const self = members.find((member) => member.name === name);
  if (self === undefined) throw new InvalidArgsError(`--initial-cluster has no member ${name}`);
  requireMatchingOption('client-url', values['client-url'], self.clientUrl);
  requireMatchingOption('peer-url', values['peer-url'], self.peerUrl);
  return { self, members, dataDir, profile: parseProfile(values.profile) };
}

function requireOption(option: string, value: string | undefined): string {
  if (value === undefined || value === '') throw new InvalidArgsError(`--${option} is missing`);
  return value;
}

function requireMatchingOption(option: string, value: string | undefined, listed: string): void {
  if (requireOption(option, value) !== listed)
    throw new InvalidArgsError(`--${option} is ${value}, but the initial member list has ${listed}`);
}

function parseUrlList(option: string, list: string | undefined): Map<string, string> {
  return new Map(
    requireOption(option, list)
      .split(',')
      .map((pair) => {
        const [name = '', url = ''] = pair.split('=');
        if (name === '' || !URL.canParse(url)) throw new InvalidArgsError(`--${option}: ${pair} is not NAME=URL`);
        return [name, url];
      }),
  );
}

function parseProfile(name: string): Profile {
  if (name in PROFILES) return PROFILES[name as ProfileName];
  throw new InvalidArgsError(`--profile is ${name}, but must be ${Object.keys(PROFILES).join(' or ')}`);
}
