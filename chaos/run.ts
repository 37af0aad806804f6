import { randomUUID } from 'node:crypto';
import { MedicError } from '../src/domain/errors.js';
import type { ChaosJournal } from './journal.js';
import type { Lab } from './lab.js';
import type { LabSubjectType } from './lab-type.js';
import { detectLabType, findFault } from './labs.js';
import { pollUntil } from './poll-until.js';
import type { Confirmation, Fault, FaultPresence, HealResult, Injection, TargetSelector } from './protocol.js';

const POLLING = { withinMs: 15_000, everyMs: 100 };

export interface InjectRequest {
  /** A bundled fault's name, or a fault from another file, which later calls about the injection must pass too. */
  readonly fault: string | Fault;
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
export async function injectFault({ fault: asked, labDir, target, journal }: InjectRequest) {
  const detected = await detectLabType(labDir).catch(() => undefined);
  const { fault, type } =
    typeof asked === 'string' ? await findFault(asked, detected?.name) : { fault: asked, type: detected };
  const { lab, labId } = await openOwnLab(labDir, type);
  const obstacle = await findObstacle(fault, lab);
  if (obstacle) throw new MedicError('MEDIC_CHAOS_TARGET', `${fault.name} is not supported in this lab: ${obstacle}`);
  const plan = await fault.plan(lab, target);
  const id = `${fault.name}-${randomUUID().slice(0, 8)}`;
  const injection: Injection = { id, fault: fault.name, labId, labDir: lab.dir, at: new Date().toISOString(), ...plan };
  journal.recordStarted(injection);
  await fault.apply(lab, plan, target);
  journal.recordInjected(injection);
  const confirmation = await confirmInjection(injection, fault);
  if (confirmation.confirmed) return { injection, confirmation };
  throw new MedicError('MEDIC_CHAOS_NOT_CONFIRMED', `${id}: ${confirmation.seen}`);
}

export async function findObstacle(fault: Fault, lab: Lab): Promise<string | null> {
  if (fault.needsMachines && !lab.hosts) return 'each node needs its own host; start the lab with `--machines`';
  return (await fault.findObstacle?.(lab)) ?? null;
}

/** Waits briefly for a fault to take effect. */
export async function confirmInjection(injection: Injection, known?: Fault): Promise<Confirmation> {
  const fault = known ?? (await findFault(injection.fault)).fault;
  const measure = () =>
    openInjectedLab(injection)
      .then((lab) => (fault.measure ?? fault.observe)(lab, injection))
      .catch((error: Error) => ({ isPresent: false, description: error.message }));
  const withinMs = fault.confirmWithinMs ?? POLLING.withinMs;
  const { isPresent, description } = await pollUntil(measure, (seen) => seen.isPresent, { ...POLLING, withinMs });
  return { confirmed: isPresent, seen: description };
}

export async function checkPresence(injection: Injection, known?: Fault): Promise<FaultPresence> {
  const fault = known ?? (await findFault(injection.fault)).fault;
  try {
    return (await fault.observe(await openInjectedLab(injection), injection)).isPresent ? 'present' : 'gone';
  } catch {
    return 'unknown';
  }
}

/** Removes what is left of a fault, waits briefly until it is gone, and records the result. Idempotent. */
export async function healInjection(request: { injection: Injection; journal: ChaosJournal; fault?: Fault }) {
  const { injection, journal, fault = (await findFault(injection.fault)).fault } = request;
  const refuse = ({ message }: { readonly message: string }): never => {
    throw new MedicError('MEDIC_CHAOS_TARGET', `cannot remove the fault: ${message}`);
  };
  if (!fault.undo) return refuse({ message: `${fault.name} has no \`heal\` script` });
  const lab = await openInjectedLab(injection).catch(refuse);
  const wasLeft = await fault.undo(lab, injection).catch(refuse);
  const observe = () =>
    fault.observe(lab, injection).catch((error: Error) => ({ isPresent: true, description: error.message }));
  const { description } = await pollUntil(observe, ({ isPresent }) => !isPresent || !wasLeft, POLLING);
  const healing: HealResult = { outcome: wasLeft ? 'healed' : 'nothing-to-do', seen: description };
  journal.recordHealed(injection, healing);
  return healing;
}

/**
 * Opens a lab after verifying that Medic created it. A fault reaches a lab in no other way. The directory must contain
 * Medic's marker, and the daemon on the lab's port must accept the lab's token and serve this exact directory.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if the daemon is not responding, or `MEDIC_CHAOS_NOT_OURS`.
 */
async function openOwnLab(dir: string, type: LabSubjectType | undefined): Promise<{ lab: Lab; labId: string }> {
  const lab = await type
    ?.lab()
    .then((kind) => kind.connect(dir))
    .catch(() => undefined);
  if (!lab) throw new MedicError('MEDIC_CHAOS_NOT_OURS', `${dir} is not a lab that Medic created`);
  const { labId, dir: served } = await lab.identity();
  if (served === lab.dir) return { lab, labId };
  const message = `the lab daemon (labd) for ${lab.dir} is running a different lab, in ${served}`;
  throw new MedicError('MEDIC_CHAOS_NOT_OURS', message);
}

async function openInjectedLab({ labDir, labId, target }: Injection): Promise<Lab> {
  const own = await detectLabType(labDir)
    .then((type) => openOwnLab(labDir, type))
    .catch(() => undefined);
  if (own?.labId === labId) return own.lab;
  throw new MedicError('MEDIC_CHAOS_TARGET', `the lab containing ${target} cannot be queried`);
}
