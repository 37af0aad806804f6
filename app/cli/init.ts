import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { NAME } from '../../src/config/name.js';
import { renderMedicConfig, toShortName } from '../../src/config/render-config.js';
import { MedicError } from '../../src/domain/errors.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { SubjectDraft } from '../../src/subject/onboarding.js';
import { parseMedicConfig } from '../config/medic.js';
import { getDefaultConfigFile } from './config-file.js';
import {
  buildSubjectFromFlags,
  type DiscoveryCliOptions,
  type DiscoveryTarget,
  getConnectionDeps,
  listDiscoveryOptions,
  loadOnboarding,
  requireDiscoveryTarget,
} from './discovery-options.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import type { Screen } from './screen.js';

export interface InitOptions {
  /** Defaults to the name of the deployment, or else to the subject type. */
  readonly subject?: string;
  readonly out: string;
}

/**
 * Implements `medic init`. Writes a commented starter medic.yaml that observes one subject. The text is validated
 * before it is written, and an existing file is never overwritten.
 *
 * @throws MedicError `MEDIC_USAGE`, `MEDIC_INIT_EXISTS`, `MEDIC_PD_UNREADABLE`, `MEDIC_TIUP_UNKNOWN`,
 *   `MEDIC_TLS_UNUSABLE`, `MEDIC_CONFIG_*`
 */
export async function init(options: InitOptions & DiscoveryCliOptions, screen: Screen): Promise<number> {
  const entered = requireDiscoveryTarget('init', options);
  const sketch = await buildConfigDraft(entered);
  const name = options.subject ?? toShortName(sketch.name ?? entered.type.name, 'c');
  if (!NAME.test(name))
    throw new MedicError('MEDIC_USAGE', `--subject must be a short name like \`prod-east\`, not \`${name}\``);
  const path = resolve(options.out);
  const text = renderMedicConfig({ name, type: entered.type.name, sketch });
  parseMedicConfig({ path, text });
  await writeNewFile(path, text);
  screen.out(options.out);
  screen.err(`${name}: ${sketch.summary}, ${formatCountWithNoun(sketch.hosts.length, 'host')}, autonomy observe`);
  const config = path === getDefaultConfigFile() ? undefined : options.out;
  screen.err(`next: ${['doctor', 'up'].map((commandName) => formatCliCommand(commandName, { config })).join(' · ')}`);
  return EXIT.ok;
}

async function buildConfigDraft(entered: DiscoveryTarget): Promise<SubjectDraft> {
  const { type, flags } = entered;
  // Validate options that `observe` also accepts as a subject, so that errors use the medic.yaml wording.
  const isObservable = listDiscoveryOptions('observe').some(({ flag }) => flag === flags.flag);
  if (isObservable) await buildSubjectFromFlags(type.name, entered, 'init');
  return (await loadOnboarding(type.name)).draftConfig(flags, getConnectionDeps());
}

async function writeNewFile(path: string, text: string): Promise<void> {
  try {
    await writeFile(path, text, { flag: 'wx' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') throw new MedicError('MEDIC_INIT_EXISTS', `${path} already exists`);
    throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  ${message}`);
  }
}
