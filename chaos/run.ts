import { MedicError } from '../src/domain/errors.js';
import { findFault, getInjectedFault } from './faults.js';
import type { ChaosJournal } from './journal.js';
import { detectLabType } from './labs.js';
import { openOwnLab } from './own-lab.js';
import type { Confirmation, HealResult, Injection, TargetSelector } from './protocol.js';

/** The fault to inject, the lab and target to inject it into, and the journal that records it. */
export interface InjectRequest {
  readonly fault: string;
  readonly labDir: string;
  readonly target: TargetSelector;
  readonly journal: ChaosJournal;
}

/**
 * Injects a fault and waits for its effect. The journal records the injection before the fault is applied.
 *
 * @throws MedicError `MEDIC_CHAOS_NOT_CONFIRMED` if no effect is seen, in which case the recorded injection still needs
 *   healing. Also throws errors from the fault and from `openOwnLab`.
 */
export async function injectFault({
  fault: name,
  labDir,
  target,
  journal,
}: InjectRequest): Promise<{ injection: Injection; confirmation: Confirmation }> {
  const { fault, type } = await findFault(name, await detectServiceType(labDir));
  const lab = await openOwnLab(labDir, (await type.lab()).connect);
  const support = await fault.supports(lab);
  if (!support.supported)
    throw new MedicError('MEDIC_CHAOS_TARGET', `${name} is not supported in this lab: ${support.reason}`);
  const injection = await fault.inject({ lab, target, record: journal.recordStarted });
  journal.recordInjected(injection);
  const confirmation = await fault.confirm(injection);
  if (confirmation.confirmed) return { injection, confirmation };
  throw new MedicError('MEDIC_CHAOS_NOT_CONFIRMED', `${injection.id}: ${confirmation.seen}`);
}

/** Returns the lab's service type, which is needed because some fault names exist for several service types. */
const detectServiceType = (labDir: string): Promise<string | undefined> =>
  detectLabType(labDir).then(
    ({ name }) => name,
    () => undefined,
  );

/** Removes an injected fault and records the result in the journal. */
export async function healInjection({
  injection,
  journal,
}: {
  injection: Injection;
  journal: ChaosJournal;
}): Promise<HealResult> {
  const healing = await (await getInjectedFault(injection)).heal(injection);
  journal.recordHealed(injection, healing);
  return healing;
}
