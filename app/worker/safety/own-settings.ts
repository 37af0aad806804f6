import { existsSync, statSync } from 'node:fs';
import { loadPolicy } from '../../../src/config/policy.js';
import { DEFAULT_WEB_CONFIG } from '../../../src/config/web.js';
import { MedicError } from '../../../src/domain/errors.js';
import { DEFAULT_FLEET_LIMITS } from '../../../src/domain/fleet/state.js';
import { describeFileVersion } from '../../../src/knowledge/folder-files.js';
import { getEffectiveAutonomy, type PolicyFile } from '../../../src/policy/policy-file.js';
import { reloadMedicConfig } from '../../config/config-reloader.js';
import { planImplicitSubjects } from '../../config/implicit-subjects.js';
import type { MedicConfig } from '../../config/medic.js';
import {
  filterAuthority,
  filterAutonomy,
  filterPolicy,
  filterTokens,
  getHostRepairsKey,
  hashValue,
  type Stands,
} from './grants.js';
import type { SafetySetting } from './record.js';
import { getSubjectPart, listStartupSettings } from './startup-settings.js';

/** The safety settings in one worker's files. */
export interface OwnSettings {
  readonly settings: readonly SafetySetting[];
  /** The parts that the files describe, even if they grant nothing there. */
  readonly parts: ReadonlySet<string>;
  /** The policies that cannot be read. They say nothing, because one worker's missing file is not a revocation. */
  readonly unreadParts: readonly string[];
  readonly modifiedMs: number;
}

/** Granted if medic.yaml lists nobody, which lets anyone amend a plan or lift a freeze. */
export const NO_PEOPLE = 'people: []';

/** Without a policy file, only medic.yaml limits a service's autonomy. */
const NO_POLICY = { autonomy: 'playbooks', preApproved: [] } as const;

/** Creates a function that returns the same object until a file changes. It throws `MEDIC_CONFIG_*`. */
export function createSettingsReader(file: string): () => Promise<OwnSettings> {
  let last: { readonly config: MedicConfig; readonly versions: string; readonly own: Promise<OwnSettings> } | undefined;
  return async () => {
    const config = await reloadMedicConfig(file);
    if (!existsSync(file)) throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${file}  no such file`);
    const policies = [...new Set(config.subjects.flatMap(({ policy }) => policy ?? []))];
    const versions = policies.map(describeFileVersion).join();
    if (last?.config !== config || last.versions !== versions)
      last = { config, versions, own: readSettings(file, config, policies) };
    return last.own;
  };
}

async function readSettings(file: string, config: MedicConfig, paths: readonly string[]): Promise<OwnSettings> {
  const policies = new Map<string, PolicyFile | undefined>();
  for (const path of paths) policies.set(path, (await loadPolicy(path).catch(() => null))?.policy);
  const times = [file, ...paths].map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  return { ...listSettings(config, policies), modifiedMs: Math.max(...times) };
}

function listSettings(config: MedicConfig, policies: ReadonlyMap<string, PolicyFile | undefined>) {
  const { authority, subjects, repairs = DEFAULT_FLEET_LIMITS, web = DEFAULT_WEB_CONFIG } = config;
  const settings: SafetySetting[] = listStartupSettings(config, web.enabled ? web : undefined);
  const parts = new Set(['tools', ...settings.map(({ part }) => part)]);
  const unreadParts: string[] = [];
  function collect(part: string): Stands {
    parts.add(part);
    return (key, value) => {
      settings.push({ key, kind: 'grant', part, value: hashValue(value) });
      return true;
    };
  }

  filterAuthority(authority, collect('team'));
  if (authority.people.length === 0) collect('team')(NO_PEOPLE);
  if (web.enabled) filterTokens(web.tokens, collect('web'));
  for (const [name, value] of Object.entries(repairs))
    settings.push({ key: `repairs.${name}`, kind: 'limit', part: 'team', value: String(value) });
  for (const { name, host } of planImplicitSubjects(config).byName.values()) {
    if (host) filterAutonomy(name, host.autonomy ?? 'observe', collect(name));
    if (host && host.autonomy !== 'observe') collect(name)(getHostRepairsKey(name));
  }
  for (const { name, autonomy, hosts, policy: path } of subjects) {
    const part = getSubjectPart(name);
    for (const host of hosts) parts.add(`${part}.hosts.${host.name}`);
    filterAutonomy(part, getEffectiveAutonomy(autonomy, authority.autonomy[name]), collect(part));
    const policy = path === undefined ? NO_POLICY : policies.get(path);
    if (policy) filterPolicy(part, policy, collect(`${part}.policy`));
    else unreadParts.push(`${part}.policy`);
  }
  return { settings, parts, unreadParts };
}
