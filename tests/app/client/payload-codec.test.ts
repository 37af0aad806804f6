import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import fc from 'fast-check';
import { decryptInPlace } from '../../../app/client/encrypt-payloads.js';
import { createPayloadCodec } from '../../../app/client/payload-codec.js';
import { type Keyring, openKeyring } from '../../../app/client/payload-keys.js';
import { createKey, listKeyIds, withKeyFile } from '../../support/payload-keys.js';

const [OLD, NEW] = [createKey(), createKey()];
const keys = withKeyFile();

const openWith = (...lines: string[]): Keyring => {
  keys.write(...lines);
  return keys.open();
};
const encode = async (keyring: Keyring, value: unknown): Promise<Payload> =>
  (
    await createPayloadCodec({ known: ['a-known-secret'] }, keyring).encode([defaultPayloadConverter.toPayload(value)])
  )[0]!;
const decode = async (keyring: Keyring, payload: Payload) =>
  defaultPayloadConverter.fromPayload((await createPayloadCodec({ known: [] }, keyring).decode([payload]))[0]!);

describe('payload encryption', () => {
  it('redacts secrets in a payload and then encrypts it', async () => {
    const keyring = openWith(OLD);
    const payload = await encode(keyring, { log: 'disk full on tikv-1, a-known-secret' });
    expect(Buffer.from(payload.data!).toString()).not.toContain('tikv-1');
    expect(await decode(keyring, payload)).toEqual({ log: expect.stringMatching(/^disk full on tikv-1, (?!a-known)/) });
    expect(await decode(keyring, await encode(keyring, undefined))).toBeUndefined();
  });

  it('leaves payloads as plain JSON without a key file', async () => {
    expect(listKeyIds(await encode(openKeyring({}), 'text'))).toEqual(['"text"']);
  });

  it('reads what was written before, between and after rotations, without a restart', async () => {
    const keyring = openWith('none', OLD);
    const payloads = [await encode(keyring, 1)];
    for (const lines of [[OLD], [NEW, OLD], ['none', NEW, OLD]]) {
      keys.write(...lines);
      payloads.push(await encode(keyring, payloads.length + 1));
    }
    const [newId, oldId] = keyring().all.map(({ id }) => id);
    expect(listKeyIds(payloads)).toEqual(['1', oldId, newId, '4']);
    expect(await Promise.all(payloads.map((payload) => decode(keyring, payload)))).toEqual([1, 2, 3, 4]);
  });

  it('names the key that is missing', async () => {
    const payload = await encode(openWith(OLD), 1);
    const error = { code: 'MEDIC_PAYLOAD_UNREADABLE', message: expect.stringContaining(listKeyIds(payload)[0]!) };
    await expect(decode(openWith(NEW), payload)).rejects.toMatchObject(error);
    await expect(decode(openKeyring({}), payload)).rejects.toMatchObject(error);
  });

  it('refuses a payload that was altered or cut at any byte', async () => {
    const keyring = openWith(OLD);
    const payload = await encode(keyring, { answer: 'deny' });
    const damage = fc.asyncProperty(fc.nat(payload.data!.length - 1), fc.boolean(), async (at, isCut) => {
      const data = isCut ? payload.data!.slice(0, at) : payload.data!.map((byte, i) => (i === at ? byte ^ 1 : byte));
      await expect(decode(keyring, { ...payload, data })).rejects.toMatchObject({ code: 'MEDIC_PAYLOAD_UNREADABLE' });
    });
    await fc.assert(damage, { seed: 46 });
  });

  it('decrypts the payloads anywhere in a history', async () => {
    const keyring = openWith(OLD);
    const history = {
      events: [
        { input: { payloads: [await encode(keyring, 1)] } },
        { failure: { encodedAttributes: await encode(keyring, 2) } },
      ],
    };
    decryptInPlace(history, keyring);
    expect(listKeyIds(history)).toEqual(['1', '2']);
  });
});

describe('the key file', () => {
  it('may have comments, blank lines, a byte order mark and Windows line ends', () => {
    const expected = openWith(NEW, OLD)();
    expect(openWith(`\uFEFF${NEW}  # since March\r`, '\r', '# retired\r', ` ${OLD}\r`)()).toEqual(expected);
  });

  it.each([
    [[], 'contains no key'],
    [[OLD, 'hunter2'], 'keys:2: expected 32 bytes in base64'],
    [['#'.repeat(700_000)], 'at most 64 KiB'],
  ])('is refused if it is invalid, without quoting it (%#)', (lines, reason) => {
    expect(openWith(...lines)).toThrow(expect.objectContaining({ code: 'MEDIC_PAYLOAD_KEYS' }));
    expect(openWith(...lines)).toThrow(reason);
    expect(openWith(...lines)).not.toThrow('hunter2');
  });

  it('does not disable encryption when it becomes unreadable', async () => {
    const keyring = openWith(OLD);
    const { id } = keyring().active!;
    writeFileSync(keys.file, '');
    expect(listKeyIds(await encode(keyring, 1))).toEqual([id]);
    rmSync(keys.file);
    expect(listKeyIds(await encode(keyring, 1))).toEqual([id]);
    await expect(encode(keys.open(), 1)).rejects.toMatchObject({ code: 'MEDIC_PAYLOAD_KEYS' });
  });
});
