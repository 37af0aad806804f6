import type { Patch } from '../src/domain/approval/patch.js';
import type { PolicyDecision, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import { maskSecrets, sanitizeForDisplay } from '../src/domain/text/clean.js';
import type { SubjectContext } from './subject-context.js';

/** Dependencies shared by all dry runs of a step. */
export interface DryRunDeps {
  /** Values to redact wherever they appear. */
  readonly secrets: readonly string[];
  readonly signal: AbortSignal | undefined;
}

/**
 * Tests a patch and attaches the full diff and the test result. A patch that does not apply or fails its test is
 * forbidden, so it never reaches an approver.
 */
export async function withPatchDryRun(
  { patches }: Pick<SubjectContext, 'patches'>,
  { patch, ruled }: { readonly patch: Patch; readonly ruled: StepPolicyDecision },
  { secrets, signal }: DryRunDeps,
): Promise<StepPolicyDecision> {
  if (!patches || ruled.ruling.kind === 'forbidden') return ruled;
  const known = { known: secrets };
  if (maskSecrets(patch.diff, known) !== patch.diff)
    return { ...ruled, ruling: forbidPatch('the patch contains a secret') };
  const trial = await patches.testPatch(patch, signal);
  if (!trial.isGood) return { ...ruled, ruling: forbidPatch(sanitizeForDisplay(trial.fault, known)) };
  return { ...ruled, trial: sanitizeForDisplay([trial.says, ...patch.diff.trimEnd().split('\n')], known) };
}

const forbidPatch = (reason: string): PolicyDecision => ({ kind: 'forbidden', code: 'MEDIC_POLICY_PATCH', reason });
