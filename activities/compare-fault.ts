import { type Probe, showsEffectAtOnce } from '../src/domain/diagnosis/probe.js';
import { type Call, isSameQuery, listDistinctCalls } from '../src/domain/diagnosis/query.js';
import { type KnownFault, showsSigns } from '../src/domain/episodes/known-fault.js';
import { compareSigns, maskNumbers, type SignComparison } from '../src/domain/episodes/signs.js';
import { evidenceId, getTicketSubject, type TicketId } from '../src/domain/ids.js';
import { isDiffCall } from '../src/drift/diff-api.js';
import { readSigns } from '../src/drift/signs.js';
import type { EpisodeActivities, FaultQuestion } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { createProbeRunner } from './probe.js';
import { createQueryActivities, type QueryDeps } from './query.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';

/** These reads do not become a ticket's evidence, which a flapping symptom would fill. */
const UNNUMBERED = evidenceId(0);

/** Reads a service afresh, under the same policy as any query, and compares it with an earlier diagnosis. No model is asked. */
export function createEpisodeActivities(deps: QueryDeps): EpisodeActivities {
  return {
    async compareFault(question) {
      const { ticket, known, symptoms, errorsFrom, hasReturned, applied } = question;
      const context = getSubjectContext(deps.subjectContexts, getTicketSubject(ticket));
      const signal = getCancellationSignal();
      const targets = symptoms.flatMap(({ target }) => target ?? []);
      const state = await context.observer.observe('placement', signal, undefined, undefined, targets);
      const [bodies, { probe, isShown }, undone] = await Promise.all([
        readBothSides(deps, question, context.subject.initialQueries(symptoms, state)),
        known.probe ? runProbeAgain(deps, ticket, known.probe) : testMode(context, state, known),
        context.fileRepairs?.findReturned(symptoms, signal, { id: ticket, applied }),
      ]);
      const [before, now] = [readSigns(bodies.before, known.errorsFrom), readSigns(bodies.now, errorsFrom)];
      const comparison = {
        ...compareSigns({ before, now, cause: known.cause, probe, hasReturned }),
        ...(isShown && { isCauseShown: true as const }),
      };
      if (!undone || comparison.likeness === 'different') return comparison;
      // The same path is not enough: the next release is deployed through the same link as the one that was rolled back.
      const { change, ...returned } = undone;
      const isSameValue =
        !change || before.changes.some(({ name, value }) => name === change.name && value === change.value);
      return isSameValue ? { likeness: 'same', why: 'the change that was reverted is back', returned } : comparison;
    },
  };
}

/** Creates a function that says whether a plan's probe shows its cause now. One that cannot be run does not. */
export const createCauseTest = (deps: QueryDeps) => async (ticket: TicketId, probe: Probe) => {
  // A log's old lines stay after the fault.
  if (showsSigns(probe.call)) return false;
  const answer = await createProbeRunner(deps)(ticket, UNNUMBERED, probe).catch(() => null);
  return answer?.showsFault === 'yes';
};

/** Leaves out a query that has no answer on one side, so that a failed read never looks like an error that is gone. */
async function readBothSides(deps: QueryDeps, { ticket, known }: FaultQuestion, initial: readonly Call[]) {
  const { look } = createQueryActivities(deps);
  const load = (sha256: string) => deps.evidence.get(sha256).catch(() => null);
  const cited = known.reads.flatMap(({ call, isCited }) => (isCited ? call : []));
  // A pod's replacement has another name, so its queries are paired with those of the same API.
  const findEarlier = (call: Call) =>
    known.reads.find((one) => isSameQuery(one.call, call)) ??
    known.reads.find(
      (one) => one.call.kind === 'http' && call.kind === 'http' && one.call.api === call.api && !one.call.service,
    );
  const pairs = await Promise.all(
    listDistinctCalls([...initial.filter(showsSigns), ...cited]).map(async (call) => {
      const earlier = findEarlier(call);
      const fresh = earlier && (await look({ ticket, id: UNNUMBERED, call }));
      if (!earlier || !fresh || fresh.exit === null || (call.kind === 'http' && fresh.exit !== 200)) return [];
      const [before, now] = await Promise.all([load(earlier.sha256), load(fresh.sha256)]);
      return before === null || now === null ? [] : [{ before, now }];
    }),
  );
  return { before: pairs.flat().map(({ before }) => before), now: pairs.flat().map(({ now }) => now) };
}

interface CauseTest {
  readonly probe: SignComparison['probe'];
  readonly isShown?: boolean;
}

async function runProbeAgain(
  deps: QueryDeps,
  ticket: TicketId,
  probe: NonNullable<KnownFault['probe']>,
): Promise<CauseTest> {
  // A log's old lines stay after the fault, or scroll away during it.
  if (showsSigns(probe.call)) return { probe: 'unknown' };
  const { evidence, showsFault } = await createProbeRunner(deps)(ticket, UNNUMBERED, probe);
  if (showsFault !== 'yes') return { probe: showsFault === 'no' ? 'clear' : 'unknown' };
  // It says only that a value differs from the healthy one. The comparison has the value itself.
  if (isDiffCall(probe.call)) return { probe: 'unknown' };
  if (evidence.sha256 === probe.sha256) return { probe: 'same', isShown: true };
  const [before, now] = await Promise.all(
    [probe, evidence].map(({ sha256 }) => deps.evidence.get(sha256).catch(() => '')),
  );
  // The numbers in a program's answer are mostly measurements. Those in a file or a link are its value.
  const isSame = !showsEffectAtOnce(probe) && maskNumbers(before ?? '') === maskNumbers(now ?? '');
  return { probe: isSame ? 'same' : 'changed', isShown: true };
}

function testMode({ subject }: SubjectContext, state: unknown, { mode, named = mode }: KnownFault): CauseTest {
  const gone = named && subject.modes.find(({ id }) => id === named.class)?.isGone(state, named.target);
  const verdict = gone?.verdict ?? 'unknown';
  const probe = ({ no: 'same', yes: 'changed', unknown: 'unknown' } as const)[mode ? verdict : 'unknown'];
  return { probe, isShown: verdict === 'no' };
}
