import { parseDuration } from '../src/config/parse-duration.js';
import { describeChange, describeLead, describeOmitted } from '../src/domain/change-log/describe.js';
import { LOOK_BACK_MS, type RelatedChange, type RelatedChanges } from '../src/domain/change-log/related-changes.js';
import { CHANGES_API, describeUnreadableLog } from '../src/domain/change-log/ticket-changes.js';
import type { HttpCall } from '../src/domain/diagnosis/query.js';
import { type NextDoor, parseComparisonBody } from '../src/domain/drift/comparison.js';
import { evidenceId, getTicketSubject, type Instant, instant, msBetween } from '../src/domain/ids.js';
import { formatCountWithNoun } from '../src/domain/render/format-values.js';
import { toOneLine } from '../src/domain/text/plain-text.js';
import { describeEvidence } from '../src/evidence/describe.js';
import type { EvidenceStore } from '../src/evidence/store.js';
import { type HttpResult, noResponse } from '../src/subject/observer.js';
import type { ChangeActivities } from '../workflows/activity-contract.js';
import { openChangeSight } from './change-sight.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';
import { type ChangeLogDeps, CLOCK_SKEW_MS, describeDamage, gatherTicketChanges } from './ticket-changes.js';

/* The change log as a model reads it: unasked before each turn, and by its own queries. */

export function createChangeActivities(deps: ChangeLogDeps & { readonly evidence: EvidenceStore }): ChangeActivities {
  const readNextDoor = async (sha256: string) =>
    parseComparisonBody(await deps.evidence.get(sha256).catch(() => ''))?.nextDoor ?? [];
  return {
    async listChanges(question) {
      const { ticket, symptomAt, forModel } = question;
      const beganMs = deps.now();
      const changes = await gatherTicketChanges(deps, question);
      if (!forModel || changes.list.length === 0) return { changes };
      const own = getSubjectContext(deps.subjectContexts, getTicketSubject(ticket));
      const nextDoor = (await Promise.all(forModel.comparisons.map(readNextDoor))).flat();
      const list = changes.list.filter(
        (change) => change.earlier || (!isCompared(change, nextDoor) && !isInState(change, changes, own)),
      );
      if (list.length === 0) return { changes };
      const path = `/?since=${instant(Date.parse(symptomAt) - LOOK_BACK_MS)}`;
      const { id: _id, ...evidence } = await describeEvidence(
        {
          id: evidenceId(0),
          at: instant(beganMs),
          host: CHANGES_API,
          call: { kind: 'http', api: CHANGES_API, method: 'GET', path },
          exit: 200,
          durationMs: deps.now() - beganMs,
          body: formatRelated({ ...changes, list }, symptomAt, changes.list.length - list.length),
          says: formatCountWithNoun(list.length, 'related change'),
        },
        { store: deps.evidence, known: [...deps.secrets, ...((await own.readSecrets?.()) ?? [])] },
      );
      return { changes, evidence };
    },
  };
}

/** A host's clock is corrected anew for each read, so two reads date one change slightly differently. */
const SAME_TIME_MS = 3_000;

/** Checks whether a comparison lists the change among those of the related services, with its changed lines. */
const isCompared = ({ source, service, hosts, kind, at, restarts }: RelatedChange, all: readonly NextDoor[]): boolean =>
  source === 'Medic' &&
  !restarts &&
  hosts.length > 0 &&
  hosts.every((host) =>
    all
      .flatMap(({ changed }) => changed.filter((one) => one.service === service && one.host === host))
      .flatMap(({ startedAt, changes }) => (kind === 'restart' ? startedAt : changes.map((one) => one.at)))
      .some((time) => time && Math.abs(msBetween(time, at)) <= SAME_TIME_MS),
  );

/** With `source`, the cluster state has the latest deploy, and its commits are queried. */
function isInState(change: RelatedChange, { list }: RelatedChanges, { subject }: SubjectContext): boolean {
  const deploys = list.filter(({ service, revision = '' }) => service === subject.name && revision.length >= 40);
  const isLatest = deploys.includes(change) && deploys.every(({ at }) => at <= change.at);
  return isLatest && change.source === 'Medic' && subject.contributions?.some(({ name }) => name === 'source') === true;
}

const formatTime = (at: Instant): string => `${at.slice(0, 19)}Z`;

function formatLine(change: RelatedChange, lead?: string): string {
  const { at, notBefore, revision, previousRevision, summary } = change;
  const time = notBefore ? `${formatTime(notBefore)} to ${formatTime(at)}` : formatTime(at);
  const revisions = [previousRevision, revision].flatMap(
    (one) => one?.replace(/^([0-9a-f]{12})[0-9a-f]+$/, '$1') ?? [],
  );
  const isNamed = !revision || revisions.every((one) => summary.includes(one));
  return `${time}${lead ? `, ${lead}` : ''}: ${describeChange(change)}${isNamed ? '' : ` [revision ${revisions.join('..')}]`}`;
}

/** The text stays the same while the log does, so that a later turn adds no evidence. */
const formatRelated = (changes: RelatedChanges, symptomAt: Instant, elsewhere: number): string =>
  [
    `Related changes, relative to ${formatTime(symptomAt)}, when the symptom was first seen:`,
    ...changes.list
      .toSorted((a, b) => b.at.localeCompare(a.at))
      .map((change) => formatLine(change, describeLead(change, symptomAt))),
    elsewhere > 0 && `and ${elsewhere} that the comparison or the cluster state shows`,
    describeOmitted(changes),
    changes.gap,
  ]
    .filter(Boolean)
    .join('\n');

const PARAMETERS = ['since', 'until', 'service', 'host', 'match'];
const USAGE = `the path is /, with any of ${PARAMETERS.join(', ')}. A time is an age such as 7d, or like 2026-01-31T03:00:00Z`;
const MAX_READ = 300;
const MAX_LINES = 30;
const MAX_FILTER_CHARS = 80;

/** Answers a query from a ticket of the service `own` with the changes that it may see, newest first. */
export async function answerChangesQuery(
  { subjectContexts, changeLog, now }: ChangeLogDeps,
  own: SubjectContext,
  { path }: HttpCall,
): Promise<HttpResult> {
  const given = new URLSearchParams(path.replace(/^[^?]*/, ''));
  const readTime = (text: string) =>
    /^\d{4}-\d\d-\d\d(T.+Z)?$/.test(text) ? Date.parse(text) : now() - (parseDuration(text) ?? Number.NaN);
  const [since, until, service, host, match = ''] = PARAMETERS.map(
    (name) => given.get(name)?.toLowerCase() || undefined,
  );
  const untilMs = until ? readTime(given.get('until') ?? '') : now() + CLOCK_SKEW_MS;
  const sinceMs = since ? readTime(given.get('since') ?? '') : untilMs - LOOK_BACK_MS;
  if (Number.isNaN(sinceMs + untilMs) || [...given.keys()].some((name) => !PARAMETERS.includes(name)))
    return noResponse(USAGE);
  const named = { services: service ? [service] : undefined, hosts: host ? [host] : undefined };
  const read = await changeLog
    .list({ environment: own.environment, ...named, sinceMs, untilMs, limit: MAX_READ })
    .catch((error: Error) => error);
  if (read instanceof Error) return noResponse(describeUnreadableLog(read.message));
  const found = read.changes
    .flatMap(openChangeSight(subjectContexts, own))
    .map((change) => formatLine({ ...change, hosts: change.host ? [change.host] : [] }))
    .filter((line) => line.toLowerCase().includes(match));
  const omitted = describeOmitted({ omitted: found.length - MAX_LINES, ...(read.isCut && { isCut: true }) });
  const filters = Object.entries({ service, host, match }).flatMap(([name, value]) =>
    value ? `${name}=${toOneLine(value, MAX_FILTER_CHARS)}` : [],
  );
  const scope = `${until ? `to ${formatTime(instant(Math.max(0, untilMs)))}` : 'on'}${filters.length > 0 ? `, only for ${filters.join(', ')}` : ''}`;
  const body = [
    `${formatCountWithNoun(Math.min(found.length, MAX_LINES), 'logged change')} from ${formatTime(instant(Math.max(0, sinceMs)))} ${scope}`,
    ...found.slice(0, MAX_LINES),
    omitted && `${omitted}: narrow the query with until, service or host`,
    describeDamage([read]).gap,
  ];
  return { status: 200, node: null, body: body.filter(Boolean).join('\n') };
}
