import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import type { Authority, Grant, Person } from '../../../src/policy/authority.js';
import { formatPublicKey } from '../../../src/policy/signature.js';

/** A person and their private key. */
export interface PersonWithKey {
  readonly person: Person;
  readonly key: KeyObject;
}

export function createPersonWithKey(name: string, ...roles: readonly string[]): PersonWithKey {
  const { privateKey: key } = generateKeyPairSync('ed25519');
  return { person: { name, key: formatPublicKey(key), roles }, key };
}

/** Example roles: an on-call engineer, a lead with wider permissions, and a member of another team. */
export const ROLES: Readonly<Record<string, Grant>> = {
  oncall: { approve: ['reversible'], subjects: ['lamp', 'tikv'] },
  lead: { approve: ['reversible', 'irreversible', 'unproven'], subjects: ['all'] },
  other: { approve: ['reversible', 'irreversible'], subjects: ['redis'] },
};

export const buildAuthority = (people: readonly PersonWithKey[], part: Partial<Authority> = {}): Authority => ({
  people: people.map(({ person }) => person),
  roles: ROLES,
  anonymous: null,
  autonomy: {},
  ...part,
});
