import { join, resolve } from 'node:path';
import { userHome, usualIdentityFile } from '../../src/config/identity.js';
import { packageRoot } from '../../src/util/package-root.js';

/** Files and folders of Medic itself, which no command may touch. `config`: its medic.yaml, if there is one. */
export const ownPathsOf = (home: string, config: string | null | undefined): string[] => [
  resolve(home),
  ...['policies', 'agents', 'dist'].map((folder) => join(packageRoot(), folder)),
  // Whoever reads a person's key can approve.
  resolve(process.env.MEDIC_IDENTITY || usualIdentityFile(process.env, userHome())),
  ...(config ? [config] : []),
];
