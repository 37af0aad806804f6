import type { Call } from '../../../src/domain/diagnosis/query.js';
import { pickQuote } from '../../../src/domain/diagnosis/quote.js';
import { getTargetScope } from '../../../src/domain/dispatch/alert-scope.js';
import { buildDiffCall, parseComparisonBody } from '../../../src/domain/drift/comparison.js';
import { parseHostReports } from '../../../src/domain/drift/host-changes.js';
import { msBetween } from '../../../src/domain/ids.js';
import { findNamedWorkload, sortBySeverity, type Violation } from '../../../src/domain/monitor/violation.js';
import { formatFirst } from '../../../src/domain/render/format-values.js';
import type { WithDiffApi } from '../../../src/drift/diff-api.js';
import type { CandidateCause, QueryResponse } from '../../../src/subject/candidate.js';
import type { Inquiry } from '../../../src/subject/failure-mode.js';
import { NO_MATCH } from '../../../src/tools/kubernetes/command.js';
import { buildKubectlQuery, KUBERNETES } from '../../../src/tools/kubernetes.js';
import { buildErrorSearch } from '../pods/queries.js';
import { describeProcessStatus } from '../processes/status.js';
import { getUserFlag } from '../processes/systemd.js';
import { type Clue, supported, withFacts } from '../verdicts/assessment.js';
import { describeDisk, getFill, HIGH_PERCENT } from './disk-full.js';
import { ALL_HOSTS_CALL } from './host-changes.js';
import { getSurvey, type ImplicitState, isDown, listMissingSources, listNodeUnits, listUnits } from './state.js';
import { listLabelledUnits, listNamedUnits } from './units.js';

/** A query that is worth running for any alert, and what a person should hear of its response. */
interface Lead {
  readonly call: Call;
  read(response: QueryResponse): Omit<Clue, 'id'> | null;
}

const RECENT_MS = 3_600_000;
const TROUBLE = 'error|fail|fatal|panic|denied|refused|killed|stopped|exiting|timed out|no space|out of memory';
/** Each of Medic's logins starts and stops a session, and a user's own systemd. */
const LOGINS =
  ' (sudo|sshd|sshd-session|systemd-logind|.sd-pam.)[:[]| systemd.([2-9]|1[0-9])|user@|user-runtime-dir|session-|User (Manager|Runtime)';

function quoteLog(text: string, lines: readonly string[]): ReturnType<Lead['read']> {
  const patterns = [/\b(ERROR|FATAL|PANIC)\b/, new RegExp(TROUBLE, 'i')];
  const [line] = patterns.flatMap((pattern) => lines.findLast((one) => pattern.test(one)) ?? []);
  return line ? { text, quote: pickQuote(line) } : null;
}

function listHostLeads(state: ImplicitState & WithDiffApi, violations: readonly Violation[]): Lead[] {
  const { host } = state;
  if (!host) return state.hasDiffApi ? [readChanges(ALL_HOSTS_CALL)] : [];
  if (!getSurvey(state)) return [];
  const on = (command: string): Call => ({ kind: 'shell', host: host.name, command });
  // With `--since`, systemd 252 counts `-n` from the oldest line, unless it reads backwards.
  const readJournal = (source: string, options: string, filters = ''): Lead => ({
    call: on(`journalctl -q --no-pager -o short-iso -r ${options} | tac${filters}`),
    read: ({ body }) => quoteLog(`${source} logged`, body.match(/^\d{4}-.*/gm) ?? []),
  });
  const [unit] = [...listNamedUnits(state, violations).map(({ name }) => name), ...listLabelledUnits(violations)];
  return [
    ...(unit ? [readJournal(unit, `--since=-1d -n 30${getUserFlag(host)} -u ${unit}`)] : []),
    readJournal(host.name, '--since=-1h -n 2000', ` | grep -aiE '${TROUBLE}' | grep -avE '${LOGINS}' | tail -n 30`),
    readChanges(buildDiffCall(listNodeUnits(state).find(({ name }) => name === unit)?.name ?? host.name), host.name),
  ];
}

/** @param only - The host whose files are named. By default, it is each. */
const readChanges = (call: Call, only?: string): Lead => ({
  call,
  read({ body, evidence }) {
    const files = (parseHostReports(body) ?? []).flatMap((report) =>
      'changes' in report && (only ?? report.host) === report.host
        ? [...report.changes, ...report.written].map(
            ({ path, at }) => `${path}${only ? '' : ` on ${report.host}`} at ${at.slice(11, 16)} UTC`,
          )
        : [],
    );
    const parts = [
      parseComparisonBody(body)?.differences.length && evidence.line,
      files.length > 0 && `changed in the last ${only ? 'day' : 'hour'}: ${formatFirst(files)}`,
    ].filter(Boolean);
    return parts.length > 0 ? { text: parts.join('; ') } : null;
  },
});

const NAME = '[a-z0-9][a-z0-9.-]{0,252}';
const API_ROOTS = new Map<string, string>([
  ...['pod', 'service', 'persistentvolumeclaim', 'resourcequota'].map((kind) => [kind, '/api/v1'] as const),
  ...['deployment', 'statefulset', 'daemonset', 'replicaset'].map((kind) => [kind, '/apis/apps/v1'] as const),
  ...['job', 'cronjob'].map((kind) => [kind, '/apis/batch/v1'] as const),
  ['horizontalpodautoscaler', '/apis/autoscaling/v2'],
  ['poddisruptionbudget', '/apis/policy/v1'],
  ['ingress', '/apis/networking.k8s.io/v1'],
]);
const KINDS_WITH_PODS = ['deployment', 'statefulset', 'daemonset', 'job'];

/** A label that is not a valid Kubernetes name is never put into a path. */
function listWorkloadLeads(violation: Violation): Lead[] {
  const { namespace, kind = '', name = '', pod } = findNamedWorkload(violation) ?? {};
  const labels = violation.alert?.labels ?? {};
  const container = labels.exported_container ?? labels.container;
  if (!namespace) return [];
  const isName = (text = '') => new RegExp(`^${NAME}$`).test(text);
  const get = (path: string, root = '/api/v1'): Call => ({
    kind: 'http',
    api: KUBERNETES,
    method: 'GET',
    path: `${root}/namespaces/${namespace}/${path}`,
  });
  const readRow = (text: string, call: Call): Lead => ({
    call,
    read({ body }) {
      const row = body.split('\n').find((line, at) => at > 0 && line.includes(name));
      return row ? { text, quote: pickQuote(row) } : null;
    },
  });
  const log = `pods/${pod}/log?tailLines=50${isName(container) ? `&container=${container}` : ''}`;
  const owner = KINDS_WITH_PODS.includes(kind) && `${kind}/${name}`;
  const logs = pod
    ? [
        get(`${log}&previous=true`),
        get(log),
        buildErrorSearch(namespace, pod, isName(container) ? container : undefined),
      ]
    : owner
      ? [buildKubectlQuery(`logs ${owner} -n ${namespace} --tail=20`), buildErrorSearch(namespace, owner)]
      : [];
  const root = API_ROOTS.get(kind);
  return [
    ...(root ? [readRow(`the ${kind}`, get(`${kind.replace(/s$/, 'se')}s/${name}`, root))] : []),
    ...logs.map((call): Lead => ({ call, read: ({ body }) => quoteLog(`${pod ?? name} logged`, body.split('\n')) })),
    readRow('Kubernetes warns', get('events?fieldSelector=type%3DWarning&limit=50')),
    { call: get('pods'), read: ({ evidence }) => ({ text: `in ${namespace}: ${evidence.line}` }) },
  ];
}

export function listLeads(state: ImplicitState, violations: readonly Violation[]): Lead[] {
  const [first] = sortBySeverity(violations);
  if (!state.hasKubernetes) return listHostLeads(state, violations);
  return first ? listWorkloadLeads(first) : [];
}

/** Lists what stands out on the host. None of it need be related to the alert. */
export function listFindings(state: ImplicitState): string[] {
  const units = listUnits(state);
  const started = units.filter((unit) => !isDown(unit) && msBetween(unit.process.startedAt, state.at) < RECENT_MS);
  return [
    formatFirst(units.filter(isDown).map(({ name, process }) => `${name} ${describeProcessStatus(process)}`)),
    formatFirst((getSurvey(state)?.disks ?? []).filter((disk) => getFill(disk) >= HIGH_PERCENT).map(describeDisk)),
    started.length > 0 ? `started in the last hour: ${formatFirst(started.map(({ name }) => name))}` : '',
  ].filter(Boolean);
}

function advise(state: ImplicitState): string {
  const { lack, survey, host } = state;
  if (lack) return lack.advice;
  if (survey?.known === false)
    return `Check that ${host?.name} is up, from its console if need be. \`medic doctor\` tests Medic's login.`;
  const findings = listFindings(state).join('; ');
  const missing = listMissingSources(state).map(({ name, reason }) => `${name} (${reason})`);
  const unchecked = [...missing, "the program's own state (it is not declared under `services`)"].join(', ');
  return `${findings && `Also on ${host?.name}, and perhaps unrelated: ${findings}. `}Not checked: ${unchecked}.`;
}

const isAnswer = (response: QueryResponse | null): boolean =>
  response !== null && ([0, 200].includes(response.evidence.exit ?? -1) || response.body.includes(NO_MATCH));

function warnOfOtherCluster({ hasKubernetes }: ImplicitState, target: string): string[] {
  const scope = hasKubernetes && getTargetScope(target);
  return scope ? [`Medic read the cluster in medic.yaml, and cannot tell whether that is ${scope}.`] : [];
}

/** Restates the alert with what was seen around it. Any cause that the evidence supports comes before it. */
export function restateAlert({ state, target, violations }: Inquiry<ImplicitState>): CandidateCause<ImplicitState> {
  const leads = listLeads(state, violations);
  const claim = sortBySeverity(violations)[0]?.message ?? target;
  return {
    cause: { class: 'alert', target },
    claim,
    isSymptom: true,
    advice: [advise(state), ...warnOfOtherCluster(state, violations[0]?.target ?? '')].join(' '),
    queries: leads.map(({ call }) => call),
    assess({ getResponse, stateId }) {
      const read = leads.flatMap(({ call, read }): Clue | [] => {
        const response = getResponse(call);
        const clue = response && (call.kind === 'shell' || response.evidence.exit === 200) && read(response);
        return clue ? { ...clue, id: response.evidence.id } : [];
      });
      // A ticket shows few facts, so no line is quoted twice, and a host's best log line leaves room for what changed.
      const clues = read.filter(
        (clue) => !clue.quote || clue === read.find(({ quote }) => (state.host ? quote : quote === clue.quote)),
      );
      const { survey, lack, host } = state;
      const unread = survey?.known === false ? `Medic cannot read ${host?.name}: ${survey.reason}` : lack?.reason;
      const failed = leads.filter(({ call }) => !isAnswer(getResponse(call)));
      const text =
        unread ?? (clues.length === 0 && `no lead was found; ${failed.length} of ${leads.length} queries failed`);
      if (text) clues.push({ text, id: stateId });
      return withFacts(supported(0.3, claim, { for: [stateId] }), ...clues);
    },
  };
}
