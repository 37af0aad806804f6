import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { collectBundle, packBundle, unpackBundle } from '../../../src/evidence/bundle.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { openHomeStore } from '../../../src/evidence/home.js';
import { openQuestions } from '../../../src/evidence/questions.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { withHome } from './home.js';

/** Exports a ticket whose record references two evidence bodies, one of which is missing from the evidence store. */
const exportTestBundle = () =>
  withHome(async (home) => {
    const store = createFileStore({ home });
    const { sha256 } = await store.put('tikv-2 exited');
    const archived = { ...buildArchivedTicket({}), report: `see ${sha256} and ${'0'.repeat(64)}` };
    const bundle = await collectBundle(archived, { store, content: { 'lab.yaml': 'abc' } });
    return { archived, sha256, bytes: await packBundle(bundle) };
  });

describe('an exported ticket', () => {
  it('contains the record, every referenced body that exists, and the configuration files in effect', async () => {
    const { archived, sha256, bytes } = await exportTestBundle();
    const { bodies, content, archived: read } = await unpackBundle(bytes, 'x.gz');
    expect(read).toEqual(JSON.parse(JSON.stringify(archived)));
    expect([...bodies]).toContainEqual([sha256, 'tikv-2 exited']);
    expect([...bodies.keys()]).not.toContain('0'.repeat(64));
    expect(content).toEqual({ 'lab.yaml': 'abc' });
  });

  it('contains bodies referenced only by the history of its latest or an earlier run', () =>
    withHome(async (home) => {
      const store = createFileStore({ home });
      const bundleWithBody = async (body: string) => {
        const { sha256 } = await store.put(body);
        const data = Buffer.from(JSON.stringify({ transcript: sha256 })).toString('base64');
        return JSON.stringify({ events: [{ payloads: [{ data }] }] }, null, 2);
      };
      const [earlier, history] = [[await bundleWithBody('of May')], await bundleWithBody('of June')];
      const { bodies } = await collectBundle(buildArchivedTicket({ history }), { store, content: {}, earlier });
      expect([...bodies.values()].sort()).toEqual(['of June', 'of May']);
    }));

  it('carries its questions, and what was read for them, to another home', () =>
    withHome(async (home) => {
      const [store, archived] = [createFileStore({ home }), buildArchivedTicket({})];
      const { id: ticket, openedAt } = archived.ticket;
      const reads = [{ id: 'e10201', sha256: (await store.put('pool_size = 5')).sha256 }];
      const answer = { status: 'answered', text: 'Five.', cited: reads, reads, usd: 0.01 };
      const questions = [{ ticket, openedAt, number: 2, by: 'ana', text: 'How many?', at: openedAt, answer }];
      const bytes = await packBundle(await collectBundle(archived, { store, content: {}, questions }));
      const bundle = await unpackBundle(bytes, 'x.gz');
      expect([...bundle.bodies.values()]).toContain('pool_size = 5');
      const imported = openQuestions(openHomeStore(home));
      await imported.restore(archived.ticket, bundle.questions);
      await imported.restore(archived.ticket, bundle.questions);
      expect(await imported.list(archived.ticket)).toEqual(questions);
    }));

  it('is rejected when a body was modified in transit', async () => {
    const { sha256, bytes } = await exportTestBundle();
    const changed = gzipSync(gunzipSync(bytes).toString().replace('tikv-2 exited', 'tikv-2 exists'));
    await expect(unpackBundle(changed, 'x.gz')).rejects.toMatchObject({
      code: 'MEDIC_BUNDLE_UNREADABLE',
      message: expect.stringMatching(
        new RegExp(`^x\\.gz: evidence ${sha256} does not match its hash \\(got [0-9a-f]{64}\\)$`),
      ),
    });
  });

  it('can also be read uncompressed, as browsers save it, and with a byte order mark', async () => {
    const { archived, bytes } = await exportTestBundle();
    for (const plain of [gunzipSync(bytes), Buffer.concat([Buffer.from('\ufeff'), gunzipSync(bytes)])])
      expect((await unpackBundle(plain, 'x')).archived.ticket.id).toBe(archived.ticket.id);
  });

  it('is reported as truncated when cut short, whether or not it is compressed', async () => {
    const { bytes } = await exportTestBundle();
    for (const whole of [bytes, gunzipSync(bytes)])
      await expect(unpackBundle(whole.subarray(0, whole.length - 40), 'x.gz')).rejects.toMatchObject({
        message: 'x.gz: the file is truncated: copy the complete file again',
      });
  });

  it.each([
    ['a file that is not an archive', Buffer.from('hello'), 'x.gz: the file is not an exported ticket'],
    [
      'a different kind of JSON document',
      gzipSync('{"apiVersion":"medic/v1","kind":"report"}'),
      "x.gz: the file's `kind` field is missing or invalid",
    ],
  ])('cannot be read from invalid input: %s', async (_what, bytes, message) => {
    await expect(unpackBundle(bytes, 'x.gz')).rejects.toMatchObject({ code: 'MEDIC_BUNDLE_UNREADABLE', message });
  });
});
