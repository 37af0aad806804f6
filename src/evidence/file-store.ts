import { createHash } from 'node:crypto';
import { MedicError } from '../domain/errors.js';
import { openHomeStore } from './home.js';
import type { EvidenceStore } from './store.js';

/** Creates a store that saves each body as a separate object named by its SHA-256: `evidence/ab/cdef...`. */
export function createFileStore({ home }: { readonly home: string }): EvidenceStore {
  const objects = openHomeStore(home);

  return {
    async put(body) {
      const content = Buffer.from(body);
      const sha256 = hash(content);
      const name = getObjectName(sha256);
      // Compare contents, so that storing a body again repairs a corrupted copy.
      if (!(await objects.read(name))?.equals(content)) await objects.write(name, content);
      // Restart the body's retention period. Errors are ignored, because the body itself is already stored.
      else await objects.touch(name).catch(() => {});
      return { sha256, bytes: content.length };
    },

    async get(sha256) {
      const content = isHash(sha256) ? await objects.read(getObjectName(sha256)) : null;
      if (!content)
        throw new MedicError('MEDIC_EVIDENCE_MISSING', `no evidence ${sha256} in ${objects.getLocation('evidence')}`);
      const found = hash(content);
      if (found !== sha256)
        throw new MedicError(
          'MEDIC_EVIDENCE_CORRUPT',
          `${objects.getLocation(getObjectName(sha256))} contains ${content.length} bytes with hash ${found}`,
        );
      return content.toString('utf8');
    },

    has: async (sha256) => isHash(sha256) && (await objects.has(getObjectName(sha256))),
  };
}

export async function removeOldEvidence(options: {
  readonly home: string;
  readonly beforeMs: number;
  readonly kept: ReadonlySet<string>;
}): Promise<number> {
  const objects = openHomeStore(options.home);
  let removed = 0;
  for (let byte = 0; byte < 256; byte += 1) {
    const start = byte.toString(16).padStart(2, '0');
    const isKept = (rest: string) => !isHash(start + rest) || options.kept.has(start + rest);
    removed += await objects.removeOlder(`evidence/${start}`, options.beforeMs, isKept);
  }
  return removed;
}

const getObjectName = (sha256: string): string => `evidence/${sha256.slice(0, 2)}/${sha256.slice(2)}`;

const hash = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

/** Validates a hash. This also prevents path traversal through a hash taken from a message. */
const isHash = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);
