import type { Patch } from '../src/domain/approval/patch.js';
import type { Ruling, StepRuling } from '../src/domain/approval/proposal.js';
import { fitToShow, withoutSecrets } from '../src/domain/text/clean.js';
import type { Room } from './room.js';

/** Of any trial of a step. */
export interface TrialDeps {
  /** Values masked wherever they turn up. */
  readonly secrets: readonly string[];
  readonly signal: AbortSignal | undefined;
}

/** A patch is shown whole, with what its test said. One that does not apply or breaks the test is no proposal for people. */
export async function withPatchTrial(
  { patches }: Pick<Room, 'patches'>,
  { patch, ruled }: { readonly patch: Patch; readonly ruled: StepRuling },
  { secrets, signal }: TrialDeps,
): Promise<StepRuling> {
  if (!patches || ruled.ruling.kind === 'forbidden') return ruled;
  const known = { known: secrets };
  if (withoutSecrets(patch.diff, known) !== patch.diff) return { ...ruled, ruling: refused('it holds a secret') };
  const trial = await patches.try(patch, signal);
  if (!trial.isGood) return { ...ruled, ruling: refused(fitToShow(trial.fault, known)) };
  return { ...ruled, trial: fitToShow([trial.says, ...patch.diff.trimEnd().split('\n')], known) };
}

const refused = (reason: string): Ruling => ({ kind: 'forbidden', code: 'MEDIC_POLICY_PATCH', reason });
