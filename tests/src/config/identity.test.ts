import { chmod, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createIdentity, getDefaultIdentityFile, readIdentity } from '../../../src/config/identity.js';
import { proposalId } from '../../../src/domain/ids.js';
import { isSignedBy, signMessage } from '../../../src/policy/signature.js';
import { withHome } from '../evidence/home.js';

const getIdentityPath = (folder: string) => join(folder, 'deep', 'medic', 'identity.json');

describe('an identity', () => {
  it('is written with owner-only permissions, can be read back, and can sign', () =>
    withHome(async (folder) => {
      const path = getIdentityPath(folder);
      const made = await createIdentity({ path, name: 'ana' });
      expect((await stat(path)).mode & 0o777).toBe(0o600);
      const read = await readIdentity(path);
      expect(read).toMatchObject({ name: 'ana', publicKey: made.publicKey });
      const answer = { proposal: proposalId('p'), answer: 'deny', by: 'ana', note: '', basisHash: 'b' };
      const signedMessage = signMessage({ run: 'r', answer, key: read!.key });
      expect(isSignedBy({ run: 'r', answer: signedMessage, key: made.publicKey })).toBe(true);
    }));

  it('is never overwritten', () =>
    withHome(async (folder) => {
      const path = getIdentityPath(folder);
      await createIdentity({ path, name: 'ana' });
      const before = await readFile(path, 'utf8');
      await expect(createIdentity({ path, name: 'ben' })).rejects.toMatchObject({ code: 'MEDIC_IDENTITY_EXISTS' });
      expect(await readFile(path, 'utf8')).toBe(before);
    }));

  it('is null when the file does not exist', () =>
    withHome(async (folder) => expect(await readIdentity(getIdentityPath(folder))).toBeNull()));

  it.each<[string, (path: string) => Promise<unknown>, RegExp]>([
    ['other users can read it', (path) => chmod(path, 0o644), /other users have access to the file \(mode 644\)$/],
    ['it is damaged', (path) => writeFile(path, '{"version": 1'), /the file is not a valid identity file$/],
    [
      'its public and private keys do not match',
      async (path) => {
        const text = await readFile(path, 'utf8');
        const { publicKey } = await createIdentity({ path: `${path}2`, name: 'ben' });
        await writeFile(path, text.replace(/ed25519:[\w-]+/, publicKey));
      },
      /the public and private keys in the file do not match$/,
    ],
  ])('is rejected when %s, without revealing its keys', async (_, spoil, expectedText) =>
    withHome(async (folder) => {
      const path = getIdentityPath(folder);
      await createIdentity({ path, name: 'ana' });
      await spoil(path);
      const error = await readIdentity(path).catch((refusal: unknown) => refusal);
      expect(error).toMatchObject({ code: 'MEDIC_IDENTITY_UNREADABLE', message: expect.stringMatching(expectedText) });
      expect(String(error)).not.toMatch(/PRIVATE|ed25519:/);
    }),
  );

  it('cannot be written when a parent directory is a file', () =>
    withHome(async (folder) => {
      await writeFile(join(folder, 'deep'), '');
      await expect(createIdentity({ path: getIdentityPath(folder), name: 'ana' })).rejects.toMatchObject({
        code: 'MEDIC_IDENTITY_UNWRITABLE',
      });
    }));

  it("is stored in the user's configuration directory", () => {
    expect(getDefaultIdentityFile({}, '/home/ana')).toBe('/home/ana/.config/medic/identity.json');
    expect(getDefaultIdentityFile({ XDG_CONFIG_HOME: '/c' }, '/home/ana')).toBe('/c/medic/identity.json');
  });
});
