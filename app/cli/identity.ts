import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { createIdentity, type Identity, readIdentity, userHome, usualIdentityFile } from '../../src/config/identity.js';
import { PERSON_NAME } from '../../src/config/people.js';
import { MedicError } from '../../src/domain/errors.js';
import { loadMedic } from '../config/medic.js';
import { configFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { speaker } from './speaker.js';

export interface IdentityOptions {
  readonly file?: string;
  /** Its roles are those that the line can name. */
  readonly config?: string;
  readonly json?: boolean;
}

/** The file that was asked for, or the usual one. */
export const identityPath = (asked: string | undefined): string =>
  resolve(asked ?? usualIdentityFile(process.env, userHome()));

/** `medic identity create`: a key pair, and the line for medic.yaml. */
export async function newIdentity(
  { name: asked, ...options }: IdentityOptions & { readonly name?: string },
  screen: Screen,
): Promise<number> {
  const name = asked ?? speaker(undefined).toLowerCase();
  if (!PERSON_NAME.test(name))
    throw new MedicError('MEDIC_USAGE', `\`${name}\` is no name like \`ana\``, 'Pass --name.');
  const path = identityPath(options.file);
  const identity = await createIdentity({ path, name });
  await printIdentity(identity, { path, ...options }, screen);
  const repository = repositoryOf(path);
  if (repository) screen.err(`It lies in the repository ${repository}: never commit it.`);
  return EXIT.ok;
}

/** `medic identity show`: the same line again. */
export async function showIdentity(options: IdentityOptions, screen: Screen): Promise<number> {
  const path = identityPath(options.file);
  await printIdentity(await identityAt(path), { path, ...options }, screen);
  return EXIT.ok;
}

async function identityAt(path: string): Promise<Identity> {
  const identity = await readIdentity(path);
  if (!identity) throw new MedicError('MEDIC_IDENTITY_UNREADABLE', `${path}  there is no such file`);
  return identity;
}

/** The private key stays in its file. */
async function printIdentity(
  { name, publicKey }: Identity,
  { path, json, config }: IdentityOptions & { readonly path: string },
  screen: Screen,
): Promise<void> {
  if (json) return printJson(screen, 'identity', { name, key: publicKey, file: path });
  const file = configFile(config);
  const roles = await rolesIn(file);
  screen.out(`- { name: ${name}, key: ${publicKey}, roles: [${roles[0] ?? 'approver'}] }`);
  screen.err(`The private key is in ${path}, for you alone.`);
  screen.err(`Put the line below \`people:\` in ${file ?? 'medic.yaml'} (docs/tickets.md).`);
  if (roles.length > 1) screen.err(`Its roles are ${roles.join(', ')}.`);
  if (roles.length === 0)
    screen.err(
      'It has no roles yet. Put this below `roles:` as well: approver: { approve: [reversible], subjects: [all] }',
    );
}

/** Of a file with a mistake none are known; the key is made all the same. */
const rolesIn = (file: string | null): Promise<string[]> =>
  loadMedic(file).then(
    ({ authority }) => Object.keys(authority.roles),
    () => [],
  );

function repositoryOf(path: string): string | null {
  const folder = dirname(path);
  if (existsSync(join(folder, '.git'))) return folder;
  return folder === path ? null : repositoryOf(folder);
}

/** Who signs an answer; `null`: nobody does, as there is no key in the usual place. */
export async function signer(asked: string | undefined): Promise<Identity | null> {
  return asked === undefined ? readIdentity(identityPath(undefined)) : identityAt(identityPath(asked));
}
