import type { KeyObject } from 'node:crypto';
import { readIdentity } from '../../src/config/identity.js';
import type { SlackAppConfig } from '../../src/config/slack.js';
import { MedicError } from '../../src/domain/errors.js';

/**
 * Reads the private key with which Medic signs the approvals and denials that people submit in Slack.
 *
 * @throws MedicError `MEDIC_IDENTITY_UNREADABLE` if the key is unreadable or does not match `slack.key` in medic.yaml.
 */
export async function readConnectorKey({ identity: path, key }: SlackAppConfig): Promise<KeyObject> {
  const identity = await readIdentity(path);
  if (identity?.publicKey === key) return identity.key;
  throw new MedicError(
    'MEDIC_IDENTITY_UNREADABLE',
    `${path}  ${identity ? 'the public key in this file does not match `slack.key` in medic.yaml' : 'no such file'}`,
    "See docs/slack.md for how to create the connector's key.",
  );
}
