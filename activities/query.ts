import { assessWatched, summariseWatched } from '../src/checks/watched.js';
import { isChangesQuery } from '../src/domain/change-log/ticket-changes.js';
import { isAlertQuery } from '../src/domain/diagnosis/alert-reading.js';
import type { Evidence, QueryFailure } from '../src/domain/diagnosis/evidence.js';
import { MAX_CALLS_PER_QUERY } from '../src/domain/diagnosis/next-step.js';
import { CUT_OFF_MARK, MAX_QUERY_OUTPUT_BYTES } from '../src/domain/diagnosis/probe-verdict.js';
import { type Call, ESTATE_API, type HttpCall, QUERIES_API, type ShellCall } from '../src/domain/diagnosis/query.js';
import { isKnowledgeQuery } from '../src/domain/diagnosis/runbook.js';
import { getTicketSubject, instant, type Target } from '../src/domain/ids.js';
import { limitAlike, linkConsequences } from '../src/domain/monitor/consequences.js';
import type { Violation } from '../src/domain/monitor/violation.js';
import { redact } from '../src/domain/text/redact.js';
import { isInTicketScope } from '../src/domain/ticket/ticket-scope.js';
import { isDiffCall } from '../src/drift/diff-api.js';
import { markOlderErrors } from '../src/drift/signs.js';
import type { ChangeLog } from '../src/evidence/change-log.js';
import { describeEvidence } from '../src/evidence/describe.js';
import type { EvidenceStore } from '../src/evidence/store.js';
import { explainMissingExitCode } from '../src/host/collect.js';
import { readWithIncludes } from '../src/host/config-read.js';
import { runFilteredRead } from '../src/host/filtered-read.js';
import type { CommandOutcome, Host } from '../src/host/host.js';
import { omitOwnTraces } from '../src/host/own-traces.js';
import type { KnowledgeBase } from '../src/knowledge/knowledge.js';
import { answerKnowledgeQuery } from '../src/knowledge/query.js';
import { listExpectedCauseQueries } from '../src/reasoner/rules/expected.js';
import { serializeState } from '../src/subject/definition.js';
import { findOutage, listNodeKinds } from '../src/subject/health.js';
import type { QueryActivities, StateObservation } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { answerChangesQuery } from './change-queries.js';
import { allowConfiguredNames } from './configured-names.js';
import { listUnknownChecks, listViolations, observeImpact } from './health.js';
import { answerEstateQuery, hasNeighbours, listNeighbours, type NeighbourDeps } from './neighbours.js';
import { type Route, type RouteDeps, readSecrets, routeQuery } from './query-route.js';
import type { ReadAhead, Timed } from './read-ahead.js';
import { getCurrentRunId } from './run-id.js';
import { withStorageErrors } from './storage-errors.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';

export interface QueryDeps extends RouteDeps, NeighbourDeps {
  readonly evidence: EvidenceStore;
  /** Both are omitted where only the service itself may answer, as for a probe. */
  readonly knowledge?: KnowledgeBase;
  readonly changeLog?: Pick<ChangeLog, 'list'>;
  readonly secrets: readonly string[];
  readonly onQuery: (call: Call) => void;
  readonly readAhead?: ReadAhead<QueryResponse>;
}

const QUERY_TIMEOUT_MS = 10_000;

/** A non-zero exit, a refusal or an unresponsive port is recorded as evidence and fails no activity. */
export function createQueryActivities(deps: QueryDeps): Pick<QueryActivities, 'look' | 'lookAtPicture'> {
  // The secrets are listed again after a query, because a comparison that ran meanwhile may have found a new one.
  const describe = async (route: Route, seen: Parameters<typeof describeEvidence>[0]) =>
    withStorageErrors(
      describeEvidence(seen, { store: deps.evidence, known: await listSecrets(deps, route, seen.call) }),
    );

  return {
    async look({ ticket, id, call, errorsFrom, previousEnd }): Promise<Evidence> {
      const own = getSubjectContext(deps.subjectContexts, getTicketSubject(ticket));
      const route = routeQuery(deps, getTicketSubject(ticket), call);
      const context = route.owner;
      const read = (await deps.readAhead?.takeAnswer(ticket, call)) ?? (await ask(deps, { ...route, own }, call));
      const answer =
        errorsFrom && isDiffCall(call)
          ? { ...read.value, body: markOlderErrors(read.value.body, errorsFrom, previousEnd) }
          : read.value;
      const isAnswer = isSuccessful(call, answer) && !readsRecords(call);
      const responseSummary = isAnswer ? context.subject.describeResponse?.(call, answer.body) : null;
      const excerpt = isAnswer ? context.subject.condenseResponse?.(call, answer.body) : null;
      const seenAt = context.getViewLink?.(call);
      return describe(route, {
        id,
        ...(context.subject !== own.subject && !route.isShared && { service: context.subject.name }),
        at: instant(read.beganMs),
        call,
        durationMs: read.endedMs - read.beganMs,
        ...answer,
        ...(responseSummary ? { says: responseSummary } : {}),
        ...(excerpt ? { excerpt } : {}),
        ...(seenAt ? { seenAt } : {}),
      });
    },

    async lookAtPicture({
      ticket,
      id,
      about = [],
      checks,
      onlyChecks,
      elsewhere,
      expects,
      alerts = [],
      isFirstTurn,
    }): Promise<StateObservation> {
      const context = getSubjectContext(deps.subjectContexts, getTicketSubject(ticket));
      const showsFault = (state: unknown) => {
        const failing = listViolations(context.subject, state, instant(deps.now()));
        return (
          about.every((name) => failing.some(({ target }) => target === name)) &&
          (checks ?? []).every((name) => failing.some(({ invariant }) => invariant === name))
        );
      };
      const findState = async () =>
        (await deps.readAhead?.takeState(ticket, isFirstTurn ? showsFault : null)) ?? readState(deps, context, about);
      const [{ value: clusterState, beganMs: began, endedMs }, neighbours] = await Promise.all([
        findState(),
        hasNeighbours(context) && context.reasoner.name !== 'rules' && listNeighbours(deps, context),
      ]);
      const lines = context.subject.summary(clusterState);
      const clients = context.subject.clients?.(clusterState);
      const inScope = listViolations(context.subject, clusterState, instant(began)).filter((one) =>
        isInTicketScope({ targets: about, checks, onlyChecks, elsewhere }, one),
      );
      const broken = limitAlike(inScope, ({ target }) => about.includes(target ?? ''));
      const route = { owner: context, residents: [] };
      const evidence = await describe(route, {
        id,
        at: instant(began),
        host: 'picture',
        call: null,
        exit: 0,
        durationMs: endedMs - began,
        body: serializeState(context.subject, clusterState),
      });
      const initialQueries = chooseInitialQueries(context, [...broken, ...alerts], clusterState, expects);
      const nodes = listNodeKinds(context.subject, clusterState);
      return {
        run: getCurrentRunId(),
        evidence: { ...evidence, line: lines.join(' · ').slice(0, 200), head: '', tail: '' },
        lines,
        ...(clients ? { clients } : {}),
        impact: observeImpact(context.subject, clusterState),
        broken,
        unknown: listUnknownChecks(context.subject, clusterState),
        expected: context.subject.expectations?.(clusterState) ?? [],
        outage: findOutage(context.subject, clusterState)?.reason,
        watched: summariseWatched(assessWatched(context.subject.checks, clusterState)),
        absent: about.filter((target) => !nodes.has(target)),
        ...(neighbours && { neighbours }),
        ...(usesModel(context) && { asksEarly: true }),
        firstLooks: initialQueries.slice(0, MAX_CALLS_PER_QUERY),
      };
    },
  };
}

/** Medic answers these itself, so no service's formatting applies. */
const readsRecords = (call: Call): boolean => isKnowledgeQuery(call) || isChangesQuery(call);

export const usesModel = ({ reasoner }: SubjectContext): boolean => reasoner.name === 'claude';

const listSecrets = async (deps: QueryDeps, route: Route, call: Call | null) => [
  ...deps.secrets,
  ...(await readSecrets(route, call?.kind === 'shell' ? call.host : undefined)),
];

async function readState(
  { now }: QueryDeps,
  { observer }: SubjectContext,
  suspects: readonly Target[],
): Promise<Timed<unknown>> {
  const beganMs = now();
  const value = await observer.observe('placement', getCancellationSignal(), undefined, undefined, suspects);
  return { value, beganMs, endedMs: now() };
}

async function ask(deps: QueryDeps, route: TicketRoute, call: Call): Promise<Timed<QueryResponse>> {
  const secrets = await listSecrets(deps, route, call);
  const beganMs = deps.now();
  const value = finishResponse(route, call, await runQuery({ ...deps, secrets }, route, call));
  deps.onQuery(call);
  return { value, beganMs, endedMs: deps.now() };
}

const MAX_READ_AHEAD_AGE_MS = 10_000;

/** Starts the reads that a model's first turn would wait for. Call it in the activity that has sampled `suspects`. */
export function startFirstReads(
  deps: QueryDeps,
  own: SubjectContext,
  sampled: unknown,
  suspects: readonly Violation[],
): void {
  const { subject, watch } = own;
  if (!usesModel(own) || watch.sampleMs > MAX_READ_AHEAD_AGE_MS) return;
  deps.readAhead?.start({
    service: subject.name,
    keepMs: Math.min(MAX_READ_AHEAD_AGE_MS, 2 * watch.sampleMs),
    signal: getCancellationSignal(),
    sampled,
    readState: () =>
      readState(
        deps,
        own,
        suspects.flatMap(({ target }) => target ?? []),
      ),
    listQueries: (state) =>
      subject
        .initialQueries(linkConsequences(suspects, subject.checks), state)
        .slice(0, MAX_CALLS_PER_QUERY)
        .filter((call) => !isKnowledgeQuery(call)),
    ask: async (call) => ask(deps, { ...routeQuery(deps, subject.name, call), own }, call),
  });
}

/**
 * Chooses the first queries of an investigation. If earlier incidents suggest a cause, the built-in rules start with
 * only the queries for that cause, since they can request more later at no cost. A model always gets all initial
 * queries, because each model call costs money.
 */
function chooseInitialQueries(
  { subject, reasoner }: SubjectContext,
  violations: readonly Violation[],
  clusterState: unknown,
  expects: string | undefined,
): readonly Call[] {
  const isKnown = expects !== undefined && reasoner.name === 'rules';
  const expected = isKnown ? listExpectedCauseQueries(subject, { violations, clusterState, expects }) : null;
  // The rules cannot interpret a declared query's result.
  const all = subject
    .initialQueries(violations, clusterState)
    .filter((call) => reasoner.name !== 'rules' || call.kind === 'shell' || call.api !== QUERIES_API);
  return expected ? [...all.filter(isAlertQuery), ...expected] : all;
}

function isSuccessful(call: Call, { exit, failure }: QueryResponse): boolean {
  if (exit === null || failure !== undefined) return false;
  return call.kind === 'shell' ? exit === 0 : exit >= 200 && exit < 300;
}

/** Hides customer data, which in a command's output may be that of any service on the host, and adds the advice. */
function finishResponse({ owner, residents, advice }: Route, call: Call, answer: QueryResponse): QueryResponse {
  if (readsRecords(call)) return answer;
  const contexts = [owner, ...(call.kind === 'shell' ? residents.map(({ context }) => context) : [])];
  // Masking twice is not harmless, and services of one type mask alike.
  const byType = new Map(contexts.map(({ learning, subject }) => [learning?.type ?? subject.name, subject]));
  return {
    ...answer,
    body: [...byType.values()].reduce((body, subject) => subject.maskResponse?.(call, body) ?? body, answer.body),
    ...(answer.failure && advice && { failure: `${answer.failure}. ${advice}` }),
  };
}

export type QueryResponse = Pick<
  Parameters<typeof describeEvidence>[0],
  'host' | 'exit' | 'outcome' | 'body' | 'says' | 'document' | keyof QueryFailure
>;

type TicketRoute = Route & { readonly own: SubjectContext };

async function runQuery(deps: QueryDeps, route: TicketRoute, call: Call): Promise<QueryResponse> {
  if (route.refusal)
    return {
      host: call.kind === 'shell' ? call.host : (call.node ?? call.api),
      exit: null,
      body: '',
      ...route.refusal,
    };
  if (route.request) {
    const response = await runHttpQuery(deps, route, route.request);
    return { ...response, exit: response.exit && (isSuccessful(route.request, response) ? 0 : 1) };
  }
  if (call.kind === 'http') return runHttpQuery(deps, route, call);
  const owner = deps.getRefusalReason(route.owner, call) ? await allowConfiguredNames(route, call) : route.owner;
  return readWithIncludes(call, {
    run: (one) => runShellQuery(deps, owner, one),
    isAllowed: (one) =>
      !routeQuery(deps, route.own.subject.name, one).refusal && deps.getRefusalReason(route.owner, one) === null,
  });
}

async function runHttpQuery(deps: QueryDeps, route: TicketRoute, call: HttpCall): Promise<QueryResponse> {
  const refused = deps.getRefusalReason(route.owner, call);
  if (refused) return failedResponse(call.node ?? call.api, refused);
  if (isKnowledgeQuery(call)) {
    const { knowledge, secrets } = deps;
    if (!knowledge) return failedResponse(call.api, 'a document does not show the state of the service');
    const reader = { knowledge, secrets, subject: route.own.subject.name };
    return { host: call.api, ...(await answerKnowledgeQuery(reader, call.path)) };
  }
  if (isChangesQuery(call)) {
    const { changeLog } = deps;
    if (!changeLog) return failedResponse(call.api, 'the change log does not show the state of the service');
    const { status, body, failure } = await answerChangesQuery({ ...deps, changeLog }, route.own, call);
    return { host: call.api, exit: status, body, failure };
  }
  const { node, status, outcome, body, failure, unavailable, connection } =
    call.api === ESTATE_API
      ? await answerEstateQuery(deps, route, call)
      : await route.owner.observer.http(call, getCancellationSignal(), deps.secrets);
  return { host: node ?? call.node ?? call.api, exit: status, outcome, body, failure, unavailable, connection };
}

async function runShellQuery(deps: QueryDeps, context: SubjectContext, call: ShellCall): Promise<QueryResponse> {
  const host = context.hosts.get(call.host) as Host;
  const refused = deps.getRefusalReason(context, call);
  if (refused) {
    const allowed = dropRefusedCommands(call, (part) => deps.getRefusalReason(context, part) === null);
    if (!allowed) return failedResponse(call.host, refused);
    // Without an exit code, no probe or rule takes this for the answer to the whole line.
    const { body, failure } = await runShellQuery(deps, context, allowed);
    const part = `Only this part ran${failure ? ` (${failure})` : ''}: ${allowed.command}`;
    return { ...failedResponse(call.host, `${refused}. ${part}`), body };
  }
  const { outcome, output } = await runFilteredRead(
    host,
    {
      command: call.command,
      commands: context.commands,
      timeoutMs: QUERY_TIMEOUT_MS,
      maxBytes: MAX_QUERY_OUTPUT_BYTES,
      redact: (text) => redact(text, { known: deps.secrets }).text,
    },
    getCancellationSignal(),
  );
  const failure = explainMissingExitCode(outcome);
  const mark = outcome.bytes > MAX_QUERY_OUTPUT_BYTES ? CUT_OFF_MARK + describeCut(outcome) : '';
  return {
    host: call.host,
    exit: outcome.exitCode,
    body: omitOwnTraces(call.command, output, host.listOwnLogins?.() ?? []) + mark,
    ...(failure === null ? {} : { failure }),
  };
}

/** A command that was ended early would have printed more. */
const describeCut = ({ bytes, exitCode }: CommandOutcome): string =>
  `[Only the first ${MAX_QUERY_OUTPUT_BYTES} of ${exitCode === null ? 'at least ' : ''}${bytes} bytes were kept. Use grep to search all of it, or tail for its end.]\n`;

const LISTED_COMMAND = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^;'"\\])+/gs;
const MAX_LISTED_COMMANDS = 20;

/** Returns the rest of a line like `a; b; c`, or `null` if nothing is left. The policy judges that rest as a whole again. */
function dropRefusedCommands(call: ShellCall, isAllowed: (call: ShellCall) => boolean): ShellCall | null {
  const commands = call.command.match(LISTED_COMMAND)?.map((command) => command.trim()) ?? [];
  if (commands.length < 2 || commands.length > MAX_LISTED_COMMANDS) return null;
  const rest = {
    ...call,
    command: commands.filter((command) => command && isAllowed({ ...call, command })).join('; '),
  };
  return rest.command !== '' && isAllowed(rest) ? rest : null;
}

const failedResponse = (host: string, failure: string): QueryResponse => ({ host, exit: null, body: '', failure });
