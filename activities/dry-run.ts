import { checkLevel } from '../src/changes/permission.js';
import type { Patch } from '../src/domain/approval/patch.js';
import {
  getStrictestDecision,
  type PolicyDecision,
  type Step,
  type StepPolicyDecision,
} from '../src/domain/approval/proposal.js';
import { maskSecrets, sanitizeForDisplay } from '../src/domain/text/clean.js';
import { truncateText } from '../src/domain/text/plain-text.js';
import { explainMissingExitCode, runAndCollect } from '../src/host/collect.js';
import { withPermission, withPodPermission } from './host-access.js';
import type { SubjectContext } from './subject-context.js';

interface DryRunDeps {
  readonly secrets: readonly string[];
  readonly signal: AbortSignal | undefined;
}

/** A patch that does not apply or fails its test is forbidden, so it never reaches an approver. */
async function withPatchDryRun(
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

/** Dry-run timeout. Must be shorter than the timeout of the policy activity. */
const DRY_RUN_TIMEOUT_MS = 40_000;
const MAX_OUTPUT_BYTES = 64 * 1024;
const MAX_LINES = 40;
const MAX_LINE_LENGTH = 200;

/** Checks that the host allows a step, and then tries it. If the dry run fails, the step needs approval even if policy pre-approved it. */
export async function withDryRun(
  context: Pick<SubjectContext, 'subject' | 'hosts' | 'enterPod' | 'patches'>,
  {
    step,
    ruled: decided,
    clusterState,
  }: { readonly step: Step; readonly ruled: StepPolicyDecision; readonly clusterState: unknown },
  deps: DryRunDeps,
): Promise<StepPolicyDecision> {
  if (step.patch) return withPatchDryRun(context, { patch: step.patch, ruled: decided }, deps);
  const { subject, hosts } = context;
  const { secrets, signal } = deps;
  const ruled = await withPermission(hosts, { step, ruled: await withPodPermission(context, step, decided) }, signal);
  const tried = subject.actions
    .find(({ name }) => name === step.action)
    ?.playbookStep?.preview?.(step.target, clusterState);
  const host = tried?.kind === 'shell' ? hosts.get(tried.host) : undefined;
  if (tried?.kind !== 'shell' || !host || ruled.ruling.kind === 'forbidden') return ruled;
  // A service that only observes is shown steps beyond its level too.
  if (checkLevel(step, hosts)) return ruled;
  const { outcome, output } = await runAndCollect(
    host,
    { command: tried.command, timeoutMs: DRY_RUN_TIMEOUT_MS, maxBytes: MAX_OUTPUT_BYTES },
    signal,
  );
  const lines = parseDryRunOutput(sanitizeForDisplay(output, { known: secrets }));
  const failure = explainMissingExitCode(outcome) ?? (outcome.exitCode === 0 ? null : `exit ${outcome.exitCode}`);
  if (failure === null) return { ...ruled, trial: lines };
  const needsApproval: PolicyDecision = { kind: 'needs-approval', reason: `the dry run failed: ${failure}` };
  return { ...ruled, ruling: getStrictestDecision([ruled.ruling, needsApproval]), trial: lines };
}

/** Drops timings, separators and results, which vary between runs. */
function parseDryRunOutput(output: string): readonly string[] {
  const lines = output
    .split(/\\u000d\n|\n/)
    .map((line) => line.replace(/ \*{3,}$/, '').replace(/ => \{.*$/, ''))
    .filter((line) => line.trim() !== '' && !/^(Using |PLAY RECAP|\S+\s+: ok=)/.test(line))
    .map((line) => truncateText(line, MAX_LINE_LENGTH));
  if (lines.length <= MAX_LINES) return lines;
  return [...lines.slice(0, MAX_LINES), `… and ${lines.length - MAX_LINES} more lines`];
}
