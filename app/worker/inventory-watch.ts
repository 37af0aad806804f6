import { readConfigText } from '../../src/config/yaml-file.js';
import { toCanonicalJson } from '../../src/domain/canonical.js';
import { buildProblem, type SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import { pause } from '../../src/util/pause.js';
import { forgetMedicConfig } from '../config/config-reloader.js';
import { type Inventory, refreshInventory } from '../config/inventory/read.js';
import { listKnownHosts } from '../config/known-hosts.js';
import { parseMedicConfig } from '../config/medic.js';
import type { SelfCheck } from './self-monitor.js';
import type { WorkerSettings } from './settings.js';

export interface InventoryWatchOptions {
  /** Its `hosts`, and those of its `subjects`, are replaced when the inventory changes. */
  readonly settings: Pick<WorkerSettings, 'configFile' | 'hosts' | 'subjects'>;
  readonly inventoryPath: string | undefined;
  /** Gets the services whose hosts have changed. */
  readonly onChange: (services: readonly string[]) => Promise<void>;
}

const INTERVAL_MS = 60_000;

const isSame = (a: unknown, b: unknown): boolean =>
  toCanonicalJson(JSON.parse(JSON.stringify(a))) === toCanonicalJson(JSON.parse(JSON.stringify(b)));

/** Follows the hosts that come and go in the inventory. If it cannot be used, the known hosts stay as they are. */
export async function openInventoryWatch({ settings, inventoryPath, onChange }: InventoryWatchOptions) {
  const path = inventoryPath && settings.configFile;
  // The inventory is applied to medic.yaml as it was at start-up. Raising a host's access there still needs a restart.
  const source = path && { path, text: (await readConfigText(path)).text };
  let applied: Inventory | undefined;
  let problem: SelfProblem | null = null;

  async function apply(): Promise<void> {
    if (!source || !inventoryPath) return;
    const inventory = await refreshInventory(inventoryPath);
    if (inventory === applied) return;
    const config = parseMedicConfig(source);
    const fresh = new Map(config.subjects.map(({ name, hosts }) => [name, hosts]));
    const subjects = settings.subjects.map((subject) => {
      const hosts = fresh.get(subject.name) ?? subject.hosts;
      return isSame(hosts, subject.hosts) ? subject : { ...subject, hosts };
    });
    const changed = subjects.filter((subject, at) => subject !== settings.subjects[at]);
    const hosts = listKnownHosts(config.hosts, subjects);
    applied = inventory;
    if (changed.length === 0 && isSame(hosts, settings.hosts)) return;
    Object.assign(settings, { subjects, hosts });
    forgetMedicConfig();
    await onChange(changed.map(({ name }) => name));
  }

  async function read(): Promise<void> {
    const failure = await apply().catch((error: Error) => error);
    problem = buildProblem('inventory', failure && inventoryPath ? [inventoryPath] : [], {
      title: 'the inventory cannot be used',
      means: `Medic keeps the hosts that it knows, and does not see new ones.\n${failure?.message}`,
    });
  }

  const check: SelfCheck = { about: 'inventory', scope: 'own', find: () => problem };
  return {
    check,
    read,
    async run(signal: AbortSignal): Promise<void> {
      if (!source) return;
      for (await pause(INTERVAL_MS, signal); !signal.aborted; await pause(INTERVAL_MS, signal)) await read();
    },
  };
}
