import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { ESTATE_API } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import {
  type Comparison,
  DIFF_API,
  getInterruption,
  NETWORK_KINDS,
  parseComparisonBody,
} from '../../domain/drift/comparison.js';
import { parseHostReports } from '../../domain/drift/host-changes.js';
import { classifyError, type ErrorClass } from '../../drift/rank/error-classes.js';
import { parseState, type ServiceDefinition } from '../../subject/definition.js';
import { listCandidates } from '../../subject/diagnosis.js';
import type { ReasonerTools } from '../reasoner.js';
import { type Catalogue, listCauseNames, type Reach } from './catalogue.js';
import { tryReadBody } from './exchange.js';
import { hasSeveralSymptoms, listUnrelatedTickets } from './symptoms.js';

/** A file can be at fault without a difference, if nothing was compared or the program objects to an old line. */
const [ANY_DIFFERENCE, ANY_ERROR, NO_SNAPSHOT] = ['any difference', 'any error', 'no snapshot'];

/** The kinds of difference, and the causes, that point to each topic. */
const TOPIC_SIGNS = {
  network: [...NETWORK_KINDS, 'sysctl', 'packet-filter', 'slow-queue', 'link-flapping'],
  disks: ['mount', 'space', 'data', 'disk-full'],
  limits: ['limit', 'unit', 'sysctl'],
  files: [
    'file',
    'program',
    'entry',
    'data',
    'space',
    'unit',
    'job',
    'certificate',
    'disk-full',
    ANY_ERROR,
    NO_SNAPSHOT,
  ],
  permissions: ['owner', 'mode', 'attribute', 'account', NO_SNAPSHOT],
  differences: [ANY_DIFFERENCE],
  'changed-settings': ['setting'],
};

const TICKET_TOPICS: Readonly<Record<string, (input: ReasonerInput) => boolean>> = {
  'several-symptoms': hasSeveralSymptoms,
  'related-tickets': ({ related = [] }) => related.length > 0,
  'related-causes': ({ related = [] }) => related.some(({ cause }) => cause),
  'other-tickets': (input) => listUnrelatedTickets(input).length > 0,
  refusals: ({ refusals }) => refusals.length > 0,
  recurring: ({ memory }) => Boolean(memory?.recurring.length),
  'requested-stop': ({ expected }) => expected.some(({ kind }) => kind === 'planned-stop'),
  'earlier-attempts': ({ refusals, proposals }) => refusals.length + proposals.length > 0,
};

export const TOPICS = [...Object.keys(TOPIC_SIGNS), 'gitops', ...Object.keys(TICKET_TOPICS)];

/** Matches Medic's names for these tools, and the labels that they set. */
const GITOPS = /"managedBy": ?"(?:Argo CD|Flux)|argocd\.argoproj\.io\/|toolkit\.fluxcd\.io\//;

/** Lists the causes that the rules would test for the ticket's symptom. */
export const listSuspects = <P>(service: ServiceDefinition<P>, stateText: string, { violations }: ReasonerInput) =>
  listCandidates({ service, state: parseState(service, stateText), violations }).map(({ cause }) => cause.class);

export interface TopicSources {
  readonly catalogue: Catalogue;
  readonly body: ReasonerTools['body'];
  /** If omitted, every cause is suspected. */
  readonly listSuspects?: (stateText: string, input: ReasonerInput) => readonly string[];
}

/**
 * Lists the words of the passages that a ticket needs by now. The first turn gets the causes and topics that its evidence
 * points to. That is a guess, so every later turn gets them all.
 */
export async function findTopics(input: ReasonerInput, sources: TopicSources): Promise<string[]> {
  const { catalogue, body } = sources;
  const state = await tryReadBody(input.picture.evidence, body);
  const stateText = state.kind === 'body' ? state.body : '';
  const diffs = await readDiffBodies(input.evidence, body);
  const comparisons = diffs.flatMap((text) => parseComparisonBody(text) ?? []);
  const isGitOps = [stateText, ...input.evidence.map(({ head }) => head)].some((text) => GITOPS.test(text));
  const found = [
    ...listNeighbourReaches(input.evidence, comparisons, catalogue),
    ...Object.entries(TICKET_TOPICS).flatMap(([topic, applies]) => (applies(input) ? [topic] : [])),
    ...(isGitOps ? ['gitops'] : []),
  ];
  if (input.turn > 1 || stateText === '' || !sources.listSuspects)
    return [...found, ...Object.keys(TOPIC_SIGNS), ...listCauseNames(catalogue)];

  const causes = [...sources.listSuspects(stateText, input), ...input.violations.map(({ invariant }) => invariant)];
  const signs = new Set([...causes, ...comparisons.flatMap(listSigns), ...diffs.flatMap(listHostSigns)]);
  const hasUncomparedFiles =
    comparisons.length > 0 ? comparisons.some(lacksHostSnapshot) : input.evidence.some(mayConcernFile);
  if (hasUncomparedFiles) signs.add(NO_SNAPSHOT);
  const topics = Object.entries(TOPIC_SIGNS).filter(([, own]) => own.some((sign) => signs.has(sign)));
  const listed = listCauseNames(catalogue).filter((name) => causes.includes(name));
  return [...found, ...topics.map(([topic]) => topic), ...listed];
}

const ABSOLUTE_PATH = /(?<![\w/])\/[a-z]/i;

/** A change to a file needs its path. Without one, the model has to look first. */
const mayConcernFile = ({ call, head, tail }: Evidence): boolean =>
  call?.kind === 'shell' && [call.command, head, tail].some((text) => ABSOLUTE_PATH.test(text));

async function readDiffBodies(evidence: readonly Evidence[], body: ReasonerTools['body']): Promise<string[]> {
  const answered = evidence.filter(({ call, exit }) => call?.kind === 'http' && call.api === DIFF_API && exit !== null);
  const texts = await Promise.all(answered.map(({ id }) => tryReadBody(id, body)));
  return texts.flatMap((text) => (text.kind === 'body' ? text.body : []));
}

const listHostSigns = (body: string): string[] =>
  (parseHostReports(body) ?? []).flatMap((report) =>
    'changes' in report ? report.changes.flatMap(({ kinds }) => kinds) : [],
  );

const lacksHostSnapshot = (comparison: Comparison): boolean =>
  comparison.host !== null && (comparison.snapshotAt === null || getInterruption(comparison) !== null);

/** An error class lists its likeliest kind of cause first. */
const listErrorSigns = ({ kinds, settings }: ErrorClass): string[] =>
  ['nofile', 'nproc', 'memory'].some((limit) => settings?.test(limit)) ? ['limit'] : kinds.slice(0, 1);

const listSigns = ({ differences, errors, related = [] }: Comparison): string[] => [
  ...differences.flatMap(({ kind }) => [kind, ANY_DIFFERENCE]),
  ...errors
    .filter(({ isEarlier }) => !isEarlier)
    .flatMap(({ text, source }) => [
      ...classifyError(text).flatMap(listErrorSigns),
      ...(source === 'exit status' ? [] : [ANY_ERROR]),
    ]),
  ...related.flatMap(listSigns),
];

/** A step can also reach what the ticket has looked at in another service or on another host. */
function listNeighbourReaches(
  evidence: readonly Evidence[],
  comparisons: readonly Comparison[],
  { hosts }: Catalogue,
): Reach[] {
  const reaches = evidence.flatMap(({ call, service, exit }): Reach[] => {
    if (!call || exit === null) return [];
    if (call.kind === 'shell') return hosts.includes(call.host) ? [] : ['hosts', 'units'];
    if (service === undefined && call.api !== ESTATE_API) return [];
    const declared: Reach[] = ['console', 'settings', 'admin-calls', 'operations'];
    if (call.api === DIFF_API) return [...declared, 'hosts', 'units'];
    return call.api === 'kubernetes' || call.api === 'workloads' ? [...declared, 'pods'] : declared;
  });
  if (comparisons.some(({ container }) => container)) reaches.push('containers');
  // The comparison of a workload has no host.
  if (comparisons.some(({ host }) => host === null)) reaches.push('pods');
  return reaches;
}
