import { join, resolve } from 'node:path';
import { getDefaultIdentityFile, getUserHome } from '../../src/config/identity.js';
import { packageRoot } from '../../src/util/package-root.js';

/**
 * Returns Medic's own files and folders, which no command may touch. `config` is the path of medic.yaml, if there is
 * one.
 */
export const listOwnPaths = (
  home: string,
  config: string | null | undefined,
  subjects: readonly { readonly module?: string }[],
): string[] => [
  resolve(home),
  ...['policies', 'agents', 'checks', 'dist'].map((folder) => join(packageRoot(), folder)),
  // Anyone who can read a person's private key can approve as that person.
  resolve(process.env.MEDIC_IDENTITY || getDefaultIdentityFile(process.env, getUserHome())),
  ...(process.env.MEDIC_PAYLOAD_KEYS_FILE ? [resolve(process.env.MEDIC_PAYLOAD_KEYS_FILE)] : []),
  ...(config ? [config] : []),
  ...subjects.flatMap(({ module }) => module ?? []),
];
