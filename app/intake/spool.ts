import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { openFolder } from '../../src/evidence/folder.js';
import type { IntakeMessage } from './intake-message.js';

export interface SpoolOptions extends KnownSecrets {
  /** The spool is always on the local disk, so that it works while the shared store is unreachable. */
  readonly home: string;
  readonly now: () => number;
  readonly log: (message: string, fields: Record<string, unknown>) => void;
}

/** Keeps JSON webhooks that could not be delivered, for senders that never retry. */
export interface Spool {
  /** Stores a message durably. Rejects if the spool or the disk is full. */
  add(message: IntakeMessage): Promise<void>;
  /** Delivers the stored messages, oldest first. A message whose delivery fails stays for the next call. */
  drain(deliver: (message: IntakeMessage) => Promise<unknown>): Promise<void>;
}

const FOLDER = 'spool';
const FILE_NAME = /^\d+-[\w-]+\.json$/;
const MAX_MESSAGES = 1_000;
/** A message that is still undeliverable after this time is dropped, so that it cannot block later messages forever. */
const MAX_AGE_MS = 24 * 3_600_000;

/** Makes a JSON webhook safe to store. */
export const maskMessage = (message: IntakeMessage, secrets: KnownSecrets): IntakeMessage => ({
  ...message,
  text: JSON.stringify(maskSecrets(parseJsonOrUndefined(message.text) ?? null, secrets)),
});

export function openSpool({ home, known, now, log }: SpoolOptions): Spool {
  const files = openFolder(home);
  const list = async () => (await files.list(FOLDER)).filter((name) => FILE_NAME.test(name)).sort();
  return {
    async add(message) {
      if ((await list()).length >= MAX_MESSAGES)
        throw new Error(`the retry queue is full: ${MAX_MESSAGES} messages are already waiting`);
      await files.write(`${FOLDER}/${now()}-${randomUUID()}.json`, JSON.stringify(maskMessage(message, { known })));
    },
    async drain(deliver) {
      for (const name of await list()) {
        try {
          await deliver(JSON.parse(String(await files.read(`${FOLDER}/${name}`))) as IntakeMessage);
        } catch (error) {
          if (now() - Number.parseInt(name, 10) < MAX_AGE_MS) return;
          log('dropped a webhook that could not be delivered for a day', { error: String(error) });
        }
        await rm(files.getLocation(`${FOLDER}/${name}`), { force: true });
      }
    },
  };
}
