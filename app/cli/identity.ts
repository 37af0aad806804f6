import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  createIdentity,
  getDefaultIdentityFile,
  getUserHome,
  type Identity,
  readIdentity,
} from '../../src/config/identity.js';
import { PERSON_NAME } from '../../src/config/people.js';
import { MedicError } from '../../src/domain/errors.js';
import { APPROVABLE } from '../../src/policy/authority.js';
import { loadMedicConfig } from '../config/medic.js';
import { getLoginName } from './author.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';

export interface IdentityOptions {
  readonly file?: string;
  /** Path of medic.yaml, whose existing roles are suggested in the printed approver entry. */
  readonly config?: string;
  readonly json?: boolean;
}

export const identityPath = (requestedName: string | undefined): string =>
  resolve(requestedName ?? getDefaultIdentityFile(process.env, getUserHome()));

export async function newIdentity(
  { name: asked, ...options }: IdentityOptions & { readonly name?: string },
  screen: Screen,
): Promise<number> {
  const name = asked ?? getLoginName().toLowerCase();
  if (!PERSON_NAME.test(name))
    throw new MedicError('MEDIC_USAGE', `\`${name}\` is not a valid name; expected one like \`ana\``, 'Pass --name.');
  const path = identityPath(options.file);
  const identity = await createIdentity({ path, name });
  await printIdentity(identity, { path, ...options }, screen);
  const repository = findGitRoot(path);
  if (repository) screen.err(`The private key is inside the repository ${repository}. Never commit the key file.`);
  return EXIT.ok;
}

export async function showIdentity(options: IdentityOptions, screen: Screen): Promise<number> {
  const path = identityPath(options.file);
  await printIdentity(await requireIdentity(path), { path, ...options }, screen);
  return EXIT.ok;
}

async function requireIdentity(path: string): Promise<Identity> {
  const identity = await readIdentity(path);
  if (!identity) throw new MedicError('MEDIC_IDENTITY_UNREADABLE', `${path}  no such file`);
  return identity;
}

/** Name of the Slack connector's identity. The connector's key must not also belong to a person. */
const SLACK_CONNECTOR_NAME = 'slack';

/** Prints the public part of an identity. The private key is never printed. */
async function printIdentity(
  { name, publicKey }: Identity,
  { path, json, config }: IdentityOptions & { readonly path: string },
  screen: Screen,
): Promise<void> {
  if (json) return printJson(screen, 'identity', { name, key: publicKey, file: path });
  const file = resolveConfigFile(config);
  screen.err(`The private key is in ${path}. Do not share that file.`);
  if (name === SLACK_CONNECTOR_NAME) {
    screen.out(`key: ${publicKey}`);
    screen.err(`Add this line under \`slack:\` in ${file ?? 'medic.yaml'} (see docs/team.md#slack).`);
    return;
  }
  const roles = await loadRoles(file);
  screen.out(`- { name: ${name}, key: ${publicKey}, roles: [${roles[0] ?? 'approver'}] }`);
  screen.err(`Add this line under \`people:\` in ${file ?? 'medic.yaml'} (see docs/team.md#who-may-approve).`);
  if (roles.length > 1) screen.err(`Available roles: ${roles.join(', ')}.`);
  if (roles.length === 0)
    screen.err(
      `Unless that file has the role, also add this line under \`roles:\`: approver: { approve: [${APPROVABLE.join(', ')}], services: [all] }`,
    );
}

/** Returns an empty list if medic.yaml is invalid, so that the user can still create a key. */
const loadRoles = (file: string | null): Promise<string[]> =>
  loadMedicConfig(file).then(
    ({ authority }) => Object.keys(authority.roles),
    () => [],
  );

function findGitRoot(path: string): string | null {
  const folder = dirname(path);
  if (existsSync(join(folder, '.git'))) return folder;
  return folder === path ? null : findGitRoot(folder);
}

/** Returns the identity to sign with, or `null` if none was specified and there is no key in the default location. */
export async function loadSigningIdentity(requestedName: string | undefined): Promise<Identity | null> {
  return requestedName === undefined
    ? readIdentity(identityPath(undefined))
    : requireIdentity(identityPath(requestedName));
}
