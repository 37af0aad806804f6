import { MAX_QUERY_OUTPUT_BYTES } from '../../domain/diagnosis/probe-verdict.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { resolveKind } from '../../kubernetes/kinds.js';
import { KubernetesError } from '../../kubernetes/objects.js';
import { type HttpResult, noResponse } from '../../subject/observer.js';
import { CLUSTER_VERBS } from './cluster.js';
import { describeObject, showSection } from './describe.js';
import { formatObjects, listPlainRows, listSecretNames } from './get.js';
import { listLogSources, readLog, streamText } from './logs.js';
import { filterText, type Output, type Pipeline } from './output.js';
import type { KubectlRead, Verb } from './parse.js';
import type { KubernetesObject, Reader } from './read.js';
import { showRolloutHistory, showRolloutStatus } from './rollout.js';
import { findScopeRefusal, listsSecretNames } from './scope.js';
import { buildPath, NONE, readObjects, type Selection, showTable, toQuery } from './selection.js';
import { showTop } from './top.js';

/** Each described object and each log costs requests of its own. */
const MAX_DETAILED = 5;
/** A filter keeps the result short. */
const MAX_FILTERED = 20;
const MAX_EVENTS = 20;

/** Starts the answer to a search that found nothing. A probe sees the status 404, as it would see `grep` exit with 1. */
export const NO_MATCH = '(no line matches';

/** One command while it runs. What is in `errors`, `gaps` and `notes` bypasses the filters, as standard error would. */
interface Run extends Reader, Pipeline {
  readonly read: KubectlRead;
  readonly errors: KubernetesError[];
  /** What was left out although the command asked for it. */
  readonly gaps: string[];
  readonly notes: string[];
}

type Shown = Pick<Output, 'text' | 'isUnmatched'>;

/** Answers `kubectl` commands through the API. If one part fails, so does the whole, but the others are still shown. */
export async function runKubectl(
  reader: Reader,
  reads: readonly KubectlRead[],
  { namespace, secrets }: { readonly namespace: string; readonly secrets: readonly string[] },
): Promise<HttpResult> {
  const maxChars = MAX_QUERY_OUTPUT_BYTES / reads.length;
  const results = await Promise.all(
    reads.map(async (read) => {
      const run: Run = { ...reader, read, secrets, maxChars, filters: read.filters, errors: [], gaps: [], notes: [] };
      return { ...run, ...(await attempt(run, () => runCommand(run, read.options.namespace ?? namespace))) };
    }),
  );
  const [errors, gaps] = [results.flatMap((one) => one.errors), results.flatMap((one) => one.gaps)];
  const lost = errors.find(({ status }) => status === null);
  if (lost) return noResponse(lost.message);
  const parts = results.map(({ errors, text, gaps, notes }) =>
    [...errors.map(({ message }) => message), text, ...[...gaps, ...notes].map((note) => `(${note})`)]
      .filter(Boolean)
      .join('\n'),
  );
  const failed = errors.at(-1)?.status;
  const answer = { body: parts.join('\n\n'), node: null, ...(gaps.length > 0 && { failure: gaps.join('; ') }) };
  if (failed === undefined && results.every(({ isUnmatched }) => isUnmatched))
    return { ...answer, status: 404, outcome: 'exit 1' };
  return { ...answer, status: failed === 200 ? 502 : (failed ?? 200) };
}

async function attempt<T>({ errors }: Run, work: () => Promise<T>): Promise<T | undefined> {
  // An API server that does not answer is not asked again for each kind.
  if (errors.some(({ status }) => status === null)) return undefined;
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    errors.push(error);
    return undefined;
  }
}

async function runCommand(run: Run, namespace: string): Promise<Shown> {
  const { read } = run;
  const { verb, options } = read;
  if (options.watch === 'true' || options.follow === 'true')
    run.notes.push('this is the state now: Medic does not watch or follow');
  if (options.raw) return show(run, await streamText(run, options.raw, run));
  const isEverywhere = options['all-namespaces'] === 'true';
  if (isClusterVerb(verb))
    return show(
      run,
      await filterText([await CLUSTER_VERBS[verb](run, read, isEverywhere ? undefined : namespace)], run),
    );
  const selections = await listSelections(run, isEverywhere ? (run.scope.namespaces ?? [undefined]) : [namespace]);
  if (isEverywhere && run.scope.namespaces && selections.some((one) => one.namespace))
    run.notes.push(`only these namespaces were read: ${run.scope.namespaces.join(', ')}`);
  if (verb === 'logs') return showLogs(run, selections);
  if (verb === 'get' && (options.output ?? 'wide') !== 'wide' && !selections.some(isSecrets)) {
    const found: KubernetesObject[] = [];
    for (const one of selections) found.push(...((await attempt(run, () => readObjects(run, one))) ?? []));
    if (found.length === 0 && run.errors.length > 0) return { text: '', isUnmatched: false };
    return show(run, await filterText(await formatObjects(found, read, { ...run, notes: run.gaps }), run));
  }
  if (verb === 'describe' && run.filters.length > 0)
    run.notes.push('a description is YAML here, without defaults; `get -o yaml` has every field');
  const text = await showEach(run, selections, VERBS[verb]);
  return run.filters.length > 0 ? show(run, await filterText([text], run)) : { text, isUnmatched: false };
}

const isClusterVerb = (verb: Verb): verb is keyof typeof CLUSTER_VERBS => Object.hasOwn(CLUSTER_VERBS, verb);
const isSecrets = ({ kind }: Selection): boolean => kind.resource === 'secrets';

function show({ gaps, errors }: Run, output: Output): Shown {
  gaps.push(...output.gaps);
  const isUnmatched = output.isUnmatched && errors.length === 0;
  return {
    isUnmatched,
    text: isUnmatched ? `${NO_MATCH}, of ${formatCountWithNoun(output.linesRead, 'line')} read)` : output.text,
  };
}

async function listSelections(run: Run, namespaces: readonly (string | undefined)[]): Promise<readonly Selection[]> {
  const { objects, options } = run.read;
  const selections: Selection[] = [];
  for (const { kind: written, name } of objects.length > 0 ? objects : [{ kind: 'events', name: undefined }])
    await attempt(run, async () => {
      const kind = await resolveKind(run.client, written, run.signal);
      const refusal =
        !listsSecretNames(run.read, kind.resource) && findScopeRefusal(run.scope, { kind: kind.resource });
      if (refusal) throw new KubernetesError(refusal, 403);
      selections.push(
        ...(kind.isNamespaced ? namespaces : [undefined]).map((namespace) => ({ options, kind, name, namespace })),
      );
    });
  return selections;
}

type ShowSelection = (run: Run, selection: Selection) => Promise<string>;

async function showEach(run: Run, selections: readonly Selection[], showOne: ShowSelection): Promise<string> {
  const parts: string[] = [];
  const isFiltered = run.filters.length > 0;
  let lastShown: Selection | undefined;
  for (const one of selections) {
    const { kind, namespace, options } = one;
    // The namespaces that a service may read are requested one by one, but a filter expects one table.
    const continues = isFiltered && lastShown?.kind === kind;
    const selection = continues ? { ...one, options: { ...options, 'no-headers': 'true' } } : one;
    const text = await attempt(run, () => (isSecrets(one) ? listSecretNames : showOne)(run, selection));
    if (!text || (isFiltered && text === NONE)) continue;
    lastShown = one;
    parts.push(
      selections.length > 1 && !isFiltered ? `# ${kind.resource}${namespace ? ` in ${namespace}` : ''}\n${text}` : text,
    );
  }
  return parts.join(isFiltered ? '\n' : '\n\n');
}

function showEventsOf(
  reader: Reader,
  { kind, name, namespace, options }: Selection,
  list = showTable,
): Promise<string> {
  const fields = [
    ...(name ? [`involvedObject.kind=${kind.kind}`, `involvedObject.name=${name}`] : []),
    ...(options.types ? [`type=${/^w/i.test(options.types) ? 'Warning' : 'Normal'}`] : []),
  ];
  const query = toQuery({ fieldSelector: fields.join() });
  const limits = { limit: name ? MAX_EVENTS : undefined };
  // The events of a cluster-wide object are kept in `default`, whichever namespaces are configured.
  if (!kind.isNamespaced)
    return list({ ...reader, scope: { workloads: [] } }, `/api/v1/namespaces/default/events?${query}`, limits);
  return list(reader, `/api/v1/${namespace ? `namespaces/${namespace}/` : ''}events?${query}`, limits);
}

const chooseTable = ({ filters, gaps }: Run, { options }: Selection): typeof showTable =>
  filters.length > 0 ? (reader, path) => listPlainRows(reader, path, options, gaps) : showTable;

function takeFirst<T>({ gaps, filters }: Run, all: readonly T[]): readonly T[] {
  const limit = filters.length > 0 ? MAX_FILTERED : MAX_DETAILED;
  if (all.length > limit) gaps.push(`${all.length - limit} more not shown; give a name or a selector`);
  return all.slice(0, limit);
}

async function describe(run: Run, selection: Selection): Promise<string> {
  const parts = takeFirst(run, await readObjects(run, selection)).map(async (object) => {
    const { name, namespace } = object.metadata ?? {};
    const hasEvents = selection.options['show-events'] !== 'false';
    const events = hasEvents ? [showSection('Events', showEventsOf(run, { ...selection, name, namespace }))] : [];
    return (await Promise.all([describeObject(run, buildPath(selection), object), ...events])).join('\n\n');
  });
  return (await Promise.all(parts)).join('\n---\n') || NONE;
}

const VERBS: Readonly<Record<Exclude<Verb, 'logs' | keyof typeof CLUSTER_VERBS>, ShowSelection>> = {
  get: (run, selection) =>
    chooseTable(run, selection)(run, buildPath(selection), { sortBy: selection.options['sort-by'] }),
  describe,
  events: (run, selection) => showEventsOf(run, selection, chooseTable(run, selection)),
  top: showTop,
  'rollout status': showRolloutStatus,
  'rollout history': showRolloutHistory,
};

/** The filters run on each log separately, so that every line stays under the name of its pod. */
async function showLogs(run: Run, [selection]: readonly Selection[]): Promise<Shown> {
  const sources = selection ? takeFirst(run, await listLogSources(run, selection, run.filters.length > 0)) : [];
  const pipeline = { ...run, maxChars: run.maxChars / sources.length };
  const logs = sources.map(async ({ title, path }): Promise<Shown> => {
    const heading = sources.length > 1 ? `# ${title}\n` : '';
    try {
      const output = await readLog(run, path, pipeline);
      const { text, isUnmatched } = show(run, output);
      const note = output.isTail
        ? '\n(earlier lines are left out; without --tail, `| head` and `| grep` read the whole log)'
        : '';
      return { isUnmatched, text: `${heading}${output.linesRead === 0 && !text ? '(the log is empty)' : text}${note}` };
    } catch (error) {
      if (!(error instanceof KubernetesError) || sources.length === 1) throw error;
      return { isUnmatched: false, text: `${heading}${error.message}` };
    }
  });
  const shown = await Promise.all(logs);
  return {
    text: shown.map(({ text }) => text).join('\n---\n') || (selection && shown.length === 0 ? NONE : ''),
    isUnmatched: shown.length > 0 && shown.every(({ isUnmatched }) => isUnmatched),
  };
}
