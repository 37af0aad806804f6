import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { busyWords, isTooSlowFor, readScheduled, slowdownOf } from '../../src/host/slowdown.js';
import { askHealth } from '../worker/ask-worker.js';
import type { Say } from './demo-lines.js';

export interface WantedProfile {
  readonly profile: ProfileName;
  readonly isUsualProfile?: boolean;
}

/**
 * The time table for a lab on this machine, and a word about it where the machine is too busy for the one that was wanted. What
 * this process met while it started tells how busy it is.
 */
export function timeTable(
  { profile, isUsualProfile = false }: WantedProfile,
  slowdown = slowdownOf(readScheduled()),
): { readonly profile: ProfileName; readonly why: string | null } {
  if (!isTooSlowFor(profile, slowdown)) return { profile, why: null };
  const words = busyWords(slowdown);
  if (profile === 'real')
    return { profile, why: `${words}, too long even for --profile real. It may not get ready: end other work first` };
  if (!isUsualProfile)
    return {
      profile,
      why: `${words}. --profile fast is kept, but its lab may fail by itself; --profile real can wait`,
    };
  return { profile: 'real', why: `${words}. So --profile real is taken: all of it takes some minutes` };
}

/** What a machine that is too busy does to a start. */
const TOO_LATE = new Set(['MEDIC_LAB_UNHEALTHY', 'MEDIC_PROCESS_NOT_READY']);

/** Lets what was not ready in time say that the machine is too busy, where it is. */
export async function orTooBusy<T>(work: Promise<T>, slowdown = () => slowdownOf(readScheduled())): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const slower = slowdown();
    if (!(error instanceof MedicError) || !TOO_LATE.has(error.code) || !isTooSlowFor('fast', slower)) throw error;
    throw new MedicError(
      error.code,
      `${error.message}; ${busyWords(slower)}`,
      'End other work first, or try again later.',
    );
  }
}

const ASK_MS = 5_000;
/** A start alone keeps a small machine busy for a while. */
const ASKED_BEFORE_SAID = 6;

/** Says once that the worker finds this machine too busy to judge by, and once that it is over. */
export function tellWhenBusy({ metricsUrl }: { readonly metricsUrl: string }, say: Say): void {
  let times = 0;
  const ask = async () => {
    const health = await askHealth(metricsUrl);
    if (!health) return;
    if (!health.busy && times >= ASKED_BEFORE_SAID) say('busy', 'no longer: everything is judged again');
    times = health.busy ? times + 1 : 0;
    if (times === ASKED_BEFORE_SAID) say('busy', `${health.busy}. What may only be late is not judged meanwhile`);
  };
  setInterval(() => void ask(), ASK_MS).unref();
}
