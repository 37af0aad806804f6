import { type Basis, basisChanges, type Step } from '../src/domain/approval/proposal.js';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import type { ShellCall } from '../src/domain/diagnosis/query.js';
import { MedicError } from '../src/domain/errors.js';
import { actsOn, evidenceId, instant } from '../src/domain/ids.js';
import { basisOfStep } from '../src/domain/ticket/rest-of-plan.js';
import { type DescribeDeps, describeEvidence } from '../src/evidence/describe.js';
import type { Outcome } from '../src/host/host.js';
import type { HttpJournal } from '../src/host/http-journal.js';
import { createJournal, type JournalKey, keyName } from '../src/host/journal.js';
import { inverseBytes } from '../src/policy/basis.js';
import { evaluateStepPolicy, type StepEvaluation } from '../src/policy/judge.js';
import type { ActActivities, ActInput, ActOutcome } from '../workflows/activity-contract.js';
import { SHOWN_CHARACTERS, toAnswer, toOutcome } from './act-outcome.js';
import { cancellation, stopIfCancelled } from './cancellation.js';
import { beat } from './heartbeats.js';
import { whyNot } from './permission.js';
import { type SubjectContext, type SubjectContexts, getSubjectContext } from './room.js';
import { buildPolicyInput, onFreshFacts, type PolicyDecisionDeps } from './ruling.js';
import { currentRun, journalKey } from './run-id.js';

export interface ActDeps extends PolicyDecisionDeps {
  readonly rooms: SubjectContexts;
  /** Journal directory on each host. */
  readonly journalDir: string;
  /** Journal for the HTTP calls that Medic sends itself. */
  readonly httpJournal: HttpJournal;
  readonly evidence: DescribeDeps;
}

/** Heartbeats deliver an abort to the running command. The host's journal, not the heartbeat, prevents a second run. */
const BEAT_MS = 1_000;

/**
 * Creates the activity that runs one step at most once.
 *
 * It first checks that the lease outlasts the step, re-evaluates policy on fresh facts, revalidates the approvals and
 * compares the approval facts field by field. A journal records the step's key before the command starts or the call is
 * sent.
 */
export function createAct(deps: ActDeps): ActActivities {
  return {
    async act(input) {
      const stop = beat(BEAT_MS);
      try {
        return await carryOutStep(deps, input);
      } finally {
        stop();
      }
    },
  };
}

async function carryOutStep(deps: ActDeps, input: ActInput): Promise<ActOutcome> {
  const room = getSubjectContext(deps.rooms, actsOn(input));
  const key = { run: currentRun(), proposal: input.proposal, step: input.step, try: input.try };
  const journal = keyName(key);
  const refused = (reason: string, changes: readonly string[] = []): ActOutcome => ({
    outcome: 'refused',
    journal,
    reason,
    changes,
  });

  const leftMs = Date.parse(input.lease.until) - deps.now();
  if (leftMs < input.plan.timeoutMs)
    return refused(`the lease ends in ${Math.round(leftMs / 1000)} s, before the command would`);
  const carryOut = means({ deps, room, key }, input.plan);
  if (typeof carryOut === 'string') return refused(carryOut);

  const { basis, forbidden } = await ruleAgain(deps, room, input);
  if (forbidden) return refused(forbidden);
  const seen = basisOfStep(input.basis, input.step);
  if (input.undoes) {
    if (!isApprovedRollback(seen, input.plan)) return refused('it is not the inverse that stood in the plan');
  } else {
    const changes = basisChanges(seen, basis);
    if (changes.length > 0) return refused('the facts changed since policy decided on it', changes);
  }

  const outcome = await carryOut();
  await stopIfCancelled();
  return outcome();
}

/**
 * Checks whether a step is the rollback that was approved with the plan. The other approval facts are not compared,
 * because the repair has changed them.
 */
const isApprovedRollback = (seen: Basis, { describe, call }: Step): boolean =>
  seen.find(({ fact }) => fact === 'undo')?.value === inverseBytes({ kind: 'restore', describe, call });

interface Place {
  readonly deps: ActDeps;
  readonly room: SubjectContext;
  readonly key: JournalKey;
}

/**
 * Builds a function that runs the step at most once and resolves to a second function, which returns the outcome.
 * Returns the reason as a string if the step cannot run.
 */
function means(
  { deps, room, key }: Place,
  { call, timeoutMs, isCheck, patch }: Step,
): (() => Promise<() => ActOutcome>) | string {
  const journal = keyName(key);
  if (patch) return async () => () => ({ outcome: 'ok', exit: null, journal, reason: 'deployed by people', tail: '' });
  if (call.kind === 'http') {
    const send = (signal: AbortSignal) => room.eyes.http(call, signal);
    return async () => {
      const once = await deps.httpJournal.sendOnce({ key, call, timeoutMs, send }, cancellation());
      return () => toAnswer(once, journal);
    };
  }
  const host = room.hosts.get(call.host);
  if (!host) return `no host named ${call.host}`;
  return async () => {
    const onHost = createJournal({ host, dir: deps.journalDir });
    const once = await onHost.runOnce({ key, command: call.command, limits: { timeoutMs } }, cancellation());
    const isWanted = once.kind === 'ran' && (isCheck || once.outcome.bytes > SHOWN_CHARACTERS);
    const printed = isWanted ? await keepOutput(once.outcome, { call, deps }) : null;
    return () => ({ ...toOutcome(once, { journal, host }), ...(printed ? { printed } : {}) });
  };
}

/**
 * Stores a step's output as evidence. Used for queries and for output too long to include in the outcome, such as an
 * Ansible play's.
 */
async function keepOutput(
  { head, tail, exitCode, durationMs }: Outcome,
  { call, deps: { evidence, now } }: { readonly call: ShellCall; readonly deps: ActDeps },
): Promise<Omit<Evidence, 'id'>> {
  const at = instant(now() - durationMs);
  const seen = { id: evidenceId(0), at, host: call.host, call, exit: exitCode, durationMs, body: head + tail };
  const { id: _, ...printed } = await describeEvidence(seen, evidence);
  return printed;
}

/**
 * Rechecks policy and approvals against the current configuration. Nothing may run while a configuration file is
 * invalid.
 */
async function ruleAgain(
  deps: ActDeps,
  room: SubjectContext,
  input: ActInput,
): Promise<{ readonly basis: Basis; readonly forbidden: string | null }> {
  try {
    const { ruling, basis } = await reevaluateStep(deps, room, input);
    return { basis, forbidden: await whyNot(deps, input, ruling) };
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { basis: [], forbidden: `policy cannot decide on it: ${error.code} ${error.message}` };
  }
}

function reevaluateStep(deps: ActDeps, room: SubjectContext, input: ActInput): Promise<StepEvaluation> {
  const { plan: step, cause, agent } = input;
  const key = journalKey(currentRun(), input);
  const phase = input.undoes ? 'undoing' : 'remediating';
  return onFreshFacts(room, { now: deps.now, signal: cancellation() }, async (facts) =>
    evaluateStepPolicy(await buildPolicyInput(deps, room, { step, phase, cause, agent, facts, key })),
  );
}
