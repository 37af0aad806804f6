import { resolve } from 'node:path';
import type { LabSubjectType } from '../../chaos/lab-type.js';
import { DEFAULT_WEB_CONFIG } from '../../src/config/web.js';
import { MedicError } from '../../src/domain/errors.js';
import { formatMsAsSeconds } from '../../src/domain/render/format-values.js';
import { loadMedicConfig } from '../config/medic.js';
import type { RunningMedic } from '../instance/bring-up.js';
import { bringUpFleet } from '../instance/bring-up-fleet.js';
import type { WorkerSettings } from '../worker/settings.js';
import { describeChildEvent } from './child-events.js';
import type { LinePrinter } from './demo-lines.js';
import { machinesDir } from './lab-dir.js';
import { loadMachinesType, type MachinesCliOptions, startMachines } from './lab-machines.js';

/** The parts of a running Medic instance that a demo needs, for any kind of lab. */
export type RunningDemo = Pick<RunningMedic, 'home' | 'client' | 'labDir' | 'uiUrl' | 'webUrl' | 'metricsUrl' | 'stop'>;

export interface MachineDemoOptions extends MachinesCliOptions {
  readonly reasoner: WorkerSettings['reasoner'];
  readonly claude?: WorkerSettings['claude'];
  /** Folder with the team's playbooks. Defaults to the bundled playbooks. */
  readonly playbooks?: string;
  readonly temporalPort?: number;
  readonly uiPort?: number;
  readonly metricsPort?: number;
}

/**
 * Starts a new lab cluster with each node on its own machine, and a Medic instance whose only information about the
 * cluster comes from medic.yaml.
 */
export async function startMachineDemo(
  type: LabSubjectType,
  options: MachineDemoOptions,
  printLine: LinePrinter,
): Promise<RunningDemo> {
  const began = performance.now();
  const labDir = machinesDir(options.home);
  const { stop: end } = await loadMachinesType(type);
  try {
    const { missing, profile, programs, configFile } = await startMachines(type, options, {
      parentLink: 'pipe',
      onProgress: (what) => printLine('lab', what),
    });
    if (missing.length > 0)
      throw new MedicError('MEDIC_LAB_UNHEALTHY', `the lab is not healthy yet: ${missing.join('; ')}`);
    const { parts } = (await type.lab()).describe(labDir);
    printLine(
      'lab',
      `${parts.join(' ')} (${programs}), each on its own machine`,
      formatMsAsSeconds(performance.now() - began),
    );
    const own = options.playbooks === undefined ? {} : { playbooks: resolve(options.playbooks) };
    const running = await bringUpFleet({
      home: options.home,
      stage: 'demo',
      labDir,
      configFile,
      temporal: null,
      profile,
      reasoner: options.reasoner,
      claude: options.claude,
      subjects: (await loadMedicConfig(configFile)).subjects.map((subject) => ({ ...subject, ...own })),
      web: DEFAULT_WEB_CONFIG,
      ports: { temporal: options.temporalPort, ui: options.uiPort, metrics: options.metricsPort },
      report: (event) => printLine('process', describeChildEvent(event)),
    });
    printLine(
      'up',
      `temporal ${running.address} · ui ${running.uiUrl} · worker`,
      formatMsAsSeconds(performance.now() - began),
    );
    const stop = () => running.stop().finally(() => end(labDir));
    return { ...running, labDir, uiUrl: running.uiUrl ?? '', stop };
  } catch (error) {
    await end(labDir);
    throw error;
  }
}
