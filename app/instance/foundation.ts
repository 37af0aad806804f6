import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_INTAKE_PORT, type IntakeConfig } from '../../src/config/intake.js';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { ContentFiles } from '../config/content.js';
import type { WorkerSettings } from '../worker/settings.js';
import { type Instance, openInstance } from './process/instance.js';
import { type ClaimedPort, claimPort, isFree } from './process/ports.js';
import { type ChildEvent, createSupervisor, type Supervisor } from './process/supervisor.js';

/** What every Medic is told, whatever it cares for. */
export interface FoundationOptions {
  readonly home: string;
  readonly profile: ProfileName;
  readonly reasoner: WorkerSettings['reasoner'];
  /** Ports that were asked for; a taken one is an error, the others are found. */
  readonly ports: { readonly temporal?: number; readonly ui?: number; readonly metrics?: number };
  /** Environment of the worker, which holds the key of the model. Default: this process's. */
  readonly workerEnv?: NodeJS.ProcessEnv;
  /** Versioned content that takes the place of what is shipped. */
  readonly content?: Partial<ContentFiles>;
  /** medic.yaml; absent or `null`: there is none. */
  readonly configFile?: string | null;
  /** Where alerts are taken. Absent: nowhere. */
  readonly intake?: IntakeConfig;
  /** Runbooks and post-mortems, where no medic.yaml says where they are. Absent: `knowledge/` beside the database. */
  readonly knowledgeDir?: string;
  readonly waits?: Partial<WorkerSettings['waits']>;
  /** Hears of children that died and came back. */
  readonly report: (event: ChildEvent) => void;
}

/** What all children of one Medic stand on. */
export interface Foundation {
  readonly instance: Instance;
  readonly supervisor: Supervisor;
  /** Claims the port that was asked for, else the preferred one or the next that is free. */
  port(option: string, preferred: number, asked?: number): Promise<number>;
  /** Ends everything that was started, the last first. */
  close(): Promise<void>;
}

const MAX_ATTEMPTS = 3;

/**
 * Opens the instance and starts on it what `start` says. On any failure what was started is ended again.
 * If another program took an automatically chosen port before its process could bind it, the start is repeated with other ports.
 *
 * @throws MedicError of the instance and the ports, and whatever `start` throws
 */
export async function onFoundation<T>(
  { home, report, intake }: Pick<FoundationOptions, 'home' | 'report' | 'intake'>,
  start: (foundation: Foundation) => Promise<T>,
  attempt = 1,
): Promise<T> {
  const instance = openInstance({ home });
  const supervisor = createSupervisor({ report });
  const claimed: ClaimedPort[] = [];
  const chosen: number[] = [];
  // Another instance may need the default intake port later, even if this one has no intake.
  const reserved = [DEFAULT_INTAKE_PORT, ...(intake ? [intake.listen.port] : [])];
  const port: Foundation['port'] = async (option, preferred, asked) => {
    const claim = await claimPort({ option, preferred, asked, reserved });
    claimed.push(claim);
    if (asked === undefined) chosen.push(claim.port);
    return claim.port;
  };
  const close = async () => {
    await supervisor.stop();
    for (const { release } of claimed) release();
    instance.close();
  };
  try {
    return await start({ instance, supervisor, port, close });
  } catch (error) {
    await close();
    if (attempt >= MAX_ATTEMPTS || !(await hasLostPort(error, chosen))) throw error;
    return onFoundation({ home, report, intake }, start, attempt + 1);
  }
}

/** Call this after all children have ended, so that a port in use belongs to another program. */
async function hasLostPort(error: unknown, ports: readonly number[]): Promise<boolean> {
  if (!(error instanceof MedicError) || !['MEDIC_PORT_TAKEN', 'MEDIC_PROCESS_NOT_READY'].includes(error.code))
    return false;
  return (await Promise.all(ports.map(isFree))).includes(false);
}

/** Folder of database, lab and logs below the home: `demo` is emptied first, so that nothing of an earlier one counts. */
export type Stage = 'demo' | 'kept';

export function prepareStage(home: string, stage: Stage): string {
  const folder = stage === 'demo' ? join(home, 'demo') : home;
  if (stage === 'demo') rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, 'logs'), { recursive: true, mode: 0o700 });
  return folder;
}
