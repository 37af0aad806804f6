import {
  getStrictestDecision,
  type Proposal,
  type Step,
  type StepPolicyDecision,
} from '../src/domain/approval/proposal.js';
import { toCanonicalJson } from '../src/domain/canonical.js';
import type { TicketId } from '../src/domain/ids.js';
import type { FileOrigin } from '../src/domain/lasting/origin.js';
import {
  namePublished,
  PUBLISH_TIMEOUTS_MS,
  type Publication,
  type PublicationProgress,
  type PublishResult,
} from '../src/domain/lasting/publication.js';
import { failure, type Result, success } from '../src/domain/result.js';
import { maskSecrets } from '../src/domain/text/clean.js';
import type { HttpJournal } from '../src/host/http-journal.js';
import { formatJournalKey, type JournalKey } from '../src/host/journal.js';
import type { TracedOrigin } from '../src/subject/type.js';
import type { ActionOutcome, StepReconciliation } from '../workflows/activity-contract.js';
import { refusedOutcome } from './act-outcome.js';
import { getCancellationSignal } from './cancellation.js';
import type { SubjectContext } from './subject-context.js';

/* The step that publishes a patch: how it enters a plan, how it runs, and what became of it. */

interface Placed {
  readonly at: number;
  readonly step: Step;
}

interface Decided extends Placed {
  readonly decision: StepPolicyDecision;
}

export interface PublishOffer {
  /** Empty if the plan must stay as it was drafted. */
  readonly origins: readonly TracedOrigin[];
  readonly secrets: readonly string[];
}

/**
 * Decides a plan's steps, and brings in its repair in Git. That takes the place of changes that would be undone. After
 * other changes it is a last step, unless that would make a pre-approved plan wait for a person.
 */
export async function decideWithPublication<D extends Decided>(
  built: readonly Placed[],
  { origins, secrets }: PublishOffer,
  decide: (one: Placed) => Promise<D>,
): Promise<readonly D[]> {
  const [origin, another] = origins.filter(({ patch }) => patch);
  const [first] = built;
  const { sync, ...publication } = origin?.publication ?? {};
  const isWhole = sync !== undefined && built.every(({ step }) => step.change?.object);
  const step =
    first && 'id' in publication && !another && buildStep({ ...publication, ...(isWhole && { sync }) }, built, origin);
  // The approved step must reach the worker that runs it unaltered.
  if (!step || toCanonicalJson(maskSecrets(step, { known: secrets })) !== toCanonicalJson(step))
    return Promise.all(built.map(decide));
  const direct = await Promise.all(built.map((one) => decide(isWhole ? asIfWritable(one) : one)));
  const ruling = getStrictestDecision(direct.map(({ decision }) => decision.ruling));
  if (ruling.kind === 'forbidden') return direct;
  if (!isWhole) {
    const isAsked = ruling.kind === 'needs-approval' && !step.publish?.isPublished;
    return isAsked ? [...direct, await decide({ at: built.length, step })] : direct;
  }
  const own = await decide({ at: 0, step });
  return [{ ...own, decision: { ...own.decision, ruling: getStrictestDecision([own.decision.ruling, ruling]) } }];
}

/** The reconciler makes the change, so Medic's own role does not matter. Every other objection does. */
function asIfWritable({ at, step }: Placed): Placed {
  const { change } = step;
  if (!change?.object?.isReadOnly) return { at, step };
  return { at, step: { ...step, change: { ...change, object: { ...change.object, refusal: undefined } } } };
}

const describePatch = ({ reverts }: Publication): string => (reverts ? `the revert of commit ${reverts}` : 'a patch');

function buildStep(publish: Publication, built: readonly Placed[], { link, remark }: Partial<TracedOrigin> = {}): Step {
  const { service, target = '' } = built[0]?.step ?? {};
  const sites = publish.sync ? built.flatMap(({ step }) => step.change?.object ?? []) : [];
  // These need two approvers, by whichever way they reach the cluster.
  const [why] = sites.flatMap(({ addsCode, reach, whyFinal }) => {
    const effect = reach ?? (addsCode && 'adds an image or text that the pods will run');
    return whyFinal ?? (effect ? `once it is merged, it ${effect}` : []);
  });
  const describe = publish.isPublished
    ? `wait for ${namePublished(link ?? null)}: ${describePatch(publish)} is already published`
    : `publish ${describePatch(publish)} for review, with the team's \`publish\` command`;
  return {
    ...(service && { service }),
    describe: remark ? `${describe} (${remark})` : describe,
    action: null,
    target,
    call: { kind: 'http', api: 'git', method: 'POST', path: `/publish/${publish.id}` },
    inverse: why
      ? { kind: 'irreversible', why }
      : { kind: 'none', why: 'only a person can withdraw a published change' },
    timeoutMs: PUBLISH_TIMEOUTS_MS.clone + PUBLISH_TIMEOUTS_MS.command,
    publish,
  };
}

/** The drafted title and effect describe a direct change, which a repair in Git does not make. */
export function describeProposal(drafted: Omit<Proposal, 'steps'>, steps: readonly Step[]): Proposal {
  const { isInGit: _, ...proposal } = drafted;
  const { publish } = steps[0] ?? {};
  if (!publish?.sync) return { ...proposal, steps };
  const { owner, objects } = publish.sync;
  const names = [...new Set(objects.map(({ name }) => name))].join(', ');
  return {
    ...proposal,
    steps,
    isInGit: true,
    title: publish.reverts ? `revert commit ${publish.reverts} in Git to repair ${names}` : `correct ${names} in Git`,
    effect: `after the merge, ${owner} changes ${names}; Medic waits for that, and then verifies`,
  };
}

/** A plan that publishes the patch need not ask a person to apply it. */
export const toStoredOrigins = (origins: readonly TracedOrigin[], steps: readonly Step[]): readonly FileOrigin[] =>
  origins.map(({ publication, remark: _, ...origin }) =>
    publication && steps.some(({ publish }) => publish?.id === publication.id) ? { ...origin, fix: null } : origin,
  );

interface StepRun {
  readonly key: JournalKey;
  readonly ticket: TicketId;
  readonly httpJournal: HttpJournal;
}

/**
 * The step's own entry in the journal lets a ticket rule out that a lost worker starts it late. The publisher keeps a
 * second entry for the repair itself, which holds across plans and tickets.
 */
export function buildPublishCommand(
  { fileRepairs }: SubjectContext,
  { publish: publication, call, timeoutMs }: Step,
  { key, ticket, httpJournal }: StepRun,
): Result<() => Promise<() => ActionOutcome>> {
  const publisher = fileRepairs?.publisher;
  if (!publication || call.kind !== 'http' || publisher?.commandSha !== publication.commandSha)
    return failure('the `publish` command has changed since the plan was made');
  const journal = formatJournalKey(key);
  return success(async () => {
    let result: PublishResult = { state: 'none' };
    const send = async (signal: AbortSignal) => {
      result = await publisher.publish(publication, ticket, signal);
      return { status: null, body: result.state };
    };
    const once = await httpJournal.sendOnce({ key, call, timeoutMs, send }, getCancellationSignal());
    if (once.kind === 'not-run') return () => refusedOutcome(journal, `nothing was published: ${once.reason}`);
    return () => toOutcome(result, journal);
  });
}

/** Throws if the outcome is uncertain, which makes the workflow check what happened. */
function toOutcome(result: PublishResult, journal: string): ActionOutcome {
  if (result.state === 'published')
    return { outcome: 'ok', exit: 0, journal, reason: `published ${result.link ?? 'without a link'}`, tail: '' };
  if (result.state === 'failed') return { outcome: 'failed', exit: null, journal, reason: result.why, tail: '' };
  throw new Error(`${journal}: it is not known whether the change was published`);
}

/** Says what the journal knows of a publication and, if it is the plan's whole repair, how far it has got since. */
export async function settlePublication(
  { fileRepairs, objectChanges }: SubjectContext,
  publication: Publication,
  { hasStarted }: { readonly hasStarted: boolean },
): Promise<Omit<StepReconciliation, 'journal'>> {
  const { publisher } = fileRepairs ?? {};
  const result = (await publisher?.read(publication.id)) ?? { state: 'none' };
  const objects = result.state === 'published' ? (publication.sync?.objects ?? []) : [];
  const [merge = 'unknown', states] = await Promise.all([
    objects.length > 0 ? publisher?.readMerge(publication) : undefined,
    Promise.all(objects.map((object) => objectChanges?.readSync(object, getCancellationSignal()) ?? 'unknown')),
  ]);
  const isApplied = states.length > 0 && states.every((state) => state === 'applied');
  const sync = isApplied ? 'applied' : states.includes('absent') ? 'absent' : 'unknown';
  const progress: PublicationProgress = { result, merge, sync };
  const found = { entry: 'finished', exit: null, progress } as const;
  if (result.state === 'published') return { ...found, done: 'yes', reason: 'the journal says that it was published' };
  if (result.state !== 'none')
    return { ...found, done: result.state === 'failed' ? 'no' : 'unknown', reason: result.why };
  return hasStarted
    ? { ...found, done: 'unknown', reason: 'the step started, but no result was recorded' }
    : { ...found, entry: 'none', done: 'no', reason: 'the journal says that the step never started' };
}
