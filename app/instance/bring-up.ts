import { join } from 'node:path';
import type { Lab } from '../../chaos/lab.js';
import type { LabSubjectType, LabType } from '../../chaos/lab-type.js';
import { LAB_TYPES } from '../../chaos/labs.js';
import { MedicError } from '../../src/domain/errors.js';
import type { LabShape } from '../../src/subject/onboarding.js';
import { compiledFile } from '../../src/util/package-root.js';
import { type RunningFleet, startInstance } from './bring-up-fleet.js';
import { type InstanceOptions, type Stage, withInstanceHandle } from './instance-handle.js';
import { withoutSecrets } from './process/clean-env.js';
import type { Supervisor } from './process/supervisor.js';

export interface BringUpOptions extends InstanceOptions {
  readonly stage: Stage;
  /** Type of lab to create. Defaults to the first entry in `LAB_TYPES`. */
  readonly type?: LabSubjectType;
  /** Directory of a running lab, which keeps running after this Medic instance stops. If omitted, a lab is created. */
  readonly labDir?: string;
  /** Non-default sizes for a new lab. */
  readonly shape?: LabShape;
  /** Not called for a demo, which fails to start if its lab is unhealthy. */
  readonly onUnhealthyLab?: (problems: readonly string[]) => void;
}

/** A complete Medic instance on this machine. Temporal, the lab and the worker run as children of this process. */
export interface RunningMedic extends RunningFleet {
  readonly lab: Lab;
  readonly labDir: string;
}

/** Elections and heartbeats take five times as long in `real`, which is also the profile for busy machines. */
const LAB_START_TIMEOUT_MS = { fast: 45_000, real: 225_000 };

/** A lab with a node down cannot become healthy by itself, so this only has to let the other nodes start. */
const BROKEN_LAB_WAIT_MS = { fast: 15_000, real: 45_000 };

/** Returns once all processes are ready. On any failure, it stops those already started. */
export const bringUp = (options: BringUpOptions): Promise<RunningMedic> =>
  withInstanceHandle(options, async (handle) => {
    const kind = await (options.type ?? LAB_TYPES[0]).lab();
    let labDir = '';
    const running = await startInstance({ ...options, subjects: [], temporal: null }, handle, async (stage) => {
      labDir = options.labDir ?? join(stage, 'lab');
      if (!options.labDir) await startLab(handle.supervisor, { kind, stage, labDir, options });
      return labDir;
    });
    return { ...running, lab: kind.connect(labDir), labDir };
  });

async function startLab(
  supervisor: Supervisor,
  { kind, stage, labDir, options }: { kind: LabType; stage: string; labDir: string; options: BringUpOptions },
): Promise<void> {
  const ping = async () => kind.connect(labDir).ps();
  const isUp = () => ping().then(Boolean, () => false);
  const { script, args } = kind.program({ dir: labDir, profile: options.profile, shape: options.shape });
  await supervisor.start(
    {
      name: 'lab',
      command: process.execPath,
      args: [compiledFile(script), ...args],
      env: withoutSecrets(process.env),
      logFile: join(stage, 'logs', 'labd.log'),
    },
    { isUp, withinMs: LAB_START_TIMEOUT_MS[options.profile] },
  );
  const lab = kind.connect(labDir);
  if (options.stage === 'demo') await requireHealthy(lab, options);
  else await waitForNodes(lab, options);
}

async function requireHealthy(lab: Lab, { profile }: BringUpOptions): Promise<void> {
  const health = await lab.waitHealthy({ deadlineMs: LAB_START_TIMEOUT_MS[profile], leaders: 'spread' });
  if (health.healthy) return;
  throw new MedicError(
    'MEDIC_LAB_UNHEALTHY',
    `the lab is still not healthy after ${health.tookMs} ms: ${health.missing.join('; ')}`,
  );
}

/**
 * Waits for the lab's nodes to start, so that no ticket is opened for a node that is merely still starting. An
 * unhealthy lab is not an error, because a lab reused from an earlier run may have a real fault for the worker to
 * repair.
 */
async function waitForNodes(lab: Lab, { profile, onUnhealthyLab }: BringUpOptions): Promise<void> {
  const hasNodeDown = (await lab.ps()).some(({ state, starts }) => starts > 0 && state !== 'running');
  const deadlineMs = (hasNodeDown ? BROKEN_LAB_WAIT_MS : LAB_START_TIMEOUT_MS)[profile];
  const health = await lab.waitHealthy({ deadlineMs, leaders: 'anywhere' });
  if (!health.healthy) onUnhealthyLab?.(health.missing);
}
