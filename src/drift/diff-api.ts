import { posix } from 'node:path';
import type { Call } from '../domain/diagnosis/query.js';
import {
  ALONE_SUFFIX,
  buildDiffCall,
  type Comparison,
  DIFF_API,
  MAX_COMPARISON_EXCERPT_BYTES,
  PEER_CHECK_SUFFIX,
  parseComparisonBody,
} from '../domain/drift/comparison.js';
import type { ContainerReport } from '../domain/drift/container.js';
import { type HostReport, parseHostReports } from '../domain/drift/host-changes.js';
import type { Target } from '../domain/ids.js';
import { isAlert, sortBySeverity, type Violation } from '../domain/monitor/violation.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { type HttpClassifier, READ } from '../policy/classifier.js';
import type { Contribution } from '../subject/contribution.js';
import type { Members, NodeDescription } from '../subject/members.js';
import type { FactRequest } from './compare/judge-fact.js';
import {
  describeBasis,
  describeGaps,
  describeProcess,
  renderComparison,
  summarizeComparison,
} from './compare/render.js';
import { listHostLines, summarizeHosts } from './compare/render-hosts.js';
import type { RenderLimits } from './compare/render-limits.js';
import { parseFactKey } from './snapshot/snapshot.js';

/** Records whether `medic service diff` was available when the cluster state was recorded. */
export interface WithDiffApi {
  readonly hasDiffApi?: true;
}

/** Version of the rules that blame and revert a difference. Change it whenever their result can change. */
const RULES_VERSION = 'drift-7';

const MAX_NODES_FOR_ALERT = 3;

export const DIFF_USAGE = `the ${DIFF_API} API only has /nodes/NODE, /nodes/NODE?fact=KIND NAME and /nodes/NODE?files=PATH`;

/** A workload is named `kind/name`. */
const NODE_PATH = /^\/nodes\/((deployment|statefulset|daemonset)\/)?[^/?]+$/;

export function parseDiffPath(
  path: string,
): ({ readonly node: Target; readonly isAlone?: true; readonly files?: string } & Partial<FactRequest>) | null {
  if (path.endsWith(ALONE_SUFFIX)) {
    const request = parseDiffPath(path.slice(0, -ALONE_SUFFIX.length));
    return request && { ...request, isAlone: true };
  }
  const isPeerCheck = path.endsWith(PEER_CHECK_SUFFIX);
  const [, node, key, line, faulty, files] =
    /^\/nodes\/((?:(?:deployment|statefulset|daemonset)\/)?[^/?]+)(?:\?fact=(.+?)(?:&line=(.+)|&faulty=(.+))?|\?files=(.+))?$/s.exec(
      isPeerCheck ? path.slice(0, -PEER_CHECK_SUFFIX.length) : path,
    ) ?? [];
  try {
    const fact = key === undefined ? undefined : parseFactKey(decodeURIComponent(key));
    if (node === undefined) return null;
    return {
      node: decodeURIComponent(node),
      ...(fact && { fact }),
      ...(line && { line: decodeURIComponent(line) }),
      ...(faulty && { faulty: decodeURIComponent(faulty) }),
      ...(files && { files: posix.resolve('/', decodeURIComponent(files)) }),
      ...(isPeerCheck && { isPeerCheck }),
    };
  } catch {
    return null;
  }
}

export const isDiffCall = (call: Call): boolean => call.kind === 'http' && call.api === DIFF_API;

const render = (
  body: string,
  format: (comparison: Comparison) => string,
  formatHosts: (reports: readonly HostReport[]) => string,
): string => {
  const comparison = parseComparisonBody(body);
  if (comparison) return format(comparison);
  const reports = parseHostReports(body);
  return reports ? formatHosts(reports) : body;
};

/**
 * Returns the node that the first of `symptoms` is about. If that is a critical failure of a whole group, such as a
 * lost quorum, a member that is down stands for the group.
 */
export function findNodeToCompare<P>(
  { describeNodes, processStatus }: Pick<Members<P>, 'describeNodes' | 'processStatus'>,
  state: P,
  names: readonly Target[],
  symptoms: readonly Pick<Violation, 'target' | 'severity'>[],
): Target | null {
  const named = symptoms.map(({ target }) => target).find((target) => target !== null && names.includes(target));
  const group = symptoms[0]?.target;
  if (named === group || !symptoms.some(({ severity }) => severity === 'critical')) return named ?? null;
  const hasCrashed = ({ name }: NodeDescription) => {
    const status = processStatus?.(state, name);
    return status?.known && status.value.state === 'exited' && !status.value.stoppedByRequest;
  };
  const down = describeNodes?.(state).filter(({ isUp }) => !isUp) ?? [];
  const members = down.filter(({ role }) => role === group);
  return (members.find(hasCrashed) ?? members[0])?.name ?? named ?? down.find(hasCrashed)?.name ?? null;
}

export const contributeDiff = (): Contribution<unknown> => ({
  name: 'diff',
  rulesVersion: RULES_VERSION,
  httpClassifiers: CLASSIFIERS,
  tools: [DIFF_API],
  leadingQueries({ service, violations, state }) {
    const nodes = new Set(service.describeNodes?.(state).map(({ name }) => name));
    const causes = sortBySeverity(violations).sort((a, b) => Number(!!a.causedBy) - Number(!!b.causedBy));
    const node = findNodeToCompare(service, state, [...nodes], causes);
    // An alert may name no node, and no check may fail.
    const unnamed = violations.length > 0 && violations.every(isAlert) ? [...nodes].slice(0, MAX_NODES_FOR_ALERT) : [];
    return (node ? [node] : unnamed).map((one) => buildDiffCall(one));
  },
  ownsCall: isDiffCall,
  maskResponse: (_, body) => body,
  describeResponse: (_, body) => render(body, summarizeComparison, summarizeHosts),
  condenseResponse: (_, body) =>
    render(body, condense, (reports) => fitHostLines(reports, MAX_COMPARISON_EXCERPT_BYTES).join('\n')),
});

const CLASSIFIERS: readonly HttpClassifier[] = [
  { api: DIFF_API, method: 'GET', path: NODE_PATH, classify: () => READ },
  ...(['GET', 'POST', 'PUT', 'DELETE'] as const).map((method) => ({
    api: DIFF_API,
    method,
    path: /^\//,
    classify: () => ({ kind: 'forbidden', reason: `the ${DIFF_API} API only has GET /nodes/NODE` }) as const,
  })),
];

const EXCERPT_LIMITS: readonly RenderLimits[] = [
  { errors: 6, differences: 12, processes: 20, linesPerFile: 12, lineLength: 600 },
  { errors: 6, differences: 12, processes: 6, linesPerFile: 12, lineLength: 600 },
  { errors: 3, differences: 6, processes: 6, linesPerFile: 6, lineLength: 400 },
  { errors: 2, differences: 4, processes: 5, linesPerFile: 4, lineLength: 260 },
  { errors: 1, differences: 3, processes: 4, linesPerFile: 4, lineLength: 220 },
  { errors: 1, differences: 2, processes: 3, linesPerFile: 2, lineLength: 140 },
];

const FULL_LIMITS: RenderLimits = { errors: 6, differences: 20, processes: 0, linesPerFile: 61, lineLength: 600 };

const MAX_GAPS_CHARS = 200;

/** Formats a node's differences from its healthy state in as much detail as fits in a ticket's evidence excerpt. */
function condense(comparison: Comparison): string {
  const { user, uid, dataDirs } = comparison.dependencies;
  const account = uid ? `; runs as ${user} (UID ${uid})` : '';
  const gaps = describeGaps(comparison);
  const warning =
    gaps === null ? [] : [`${toOneLine(gaps, MAX_GAPS_CHARS)}; a change that is not listed is not ruled out`];
  // What has changed elsewhere must not crowd out the node's own errors and differences.
  const hosts = fitHostLines(comparison.hostChanges ?? [], MAX_COMPARISON_EXCERPT_BYTES / 3);
  let text = '';
  for (const limits of EXCERPT_LIMITS) {
    const { errors, paths, differences, configuration, related, nextDoor, processes, notChecked } = renderComparison(
      comparison,
      limits,
    );
    const heading = `${describeProcess(comparison)}; ${describeBasis(comparison)}${account}`;
    text = [
      ...warning,
      heading,
      ...errors,
      ...paths,
      ...differences,
      ...configuration,
      ...(related.length > 0 ? ['other nodes:', ...related] : []),
      ...(hosts.length > 0 ? ['files on hosts:', ...hosts] : []),
      ...(nextDoor.length > 0 ? ['next door (SERVICE/NODE):', ...nextDoor] : []),
      ...(processes.length > 0 ? ['processes:', ...processes] : []),
      ...(dataDirs.length > 0 ? [toOneLine(`protected as data: ${dataDirs.join(', ')}`, limits.lineLength)] : []),
      ...(comparison.container ? listContainerLines(comparison.container, limits) : []),
      ...(notChecked.length > 0 ? ['not checked:', ...notChecked] : []),
    ].join('\n');
    if (Buffer.byteLength(text) <= MAX_COMPARISON_EXCERPT_BYTES) break;
  }
  return text;
}

function fitHostLines(reports: readonly HostReport[], maxBytes: number): readonly string[] {
  const choices = [FULL_LIMITS, ...EXCERPT_LIMITS].map((limits) => listHostLines(reports, limits));
  return choices.find((lines) => Buffer.byteLength(lines.join('\n')) <= maxBytes) ?? choices.at(-1) ?? [];
}

const listContainerLines = (
  { files, settings, peers }: ContainerReport,
  { lineLength }: RenderLimits,
): readonly string[] =>
  Object.entries({
    'Compose files, on the machine': files,
    container: settings,
    'on its networks': peers.map(({ name, state, ips }) => [name, state, ...ips].join(' ')),
  }).flatMap(([label, items]) => (items.length > 0 ? toOneLine(`${label}: ${items.join('; ')}`, 2 * lineLength) : []));
