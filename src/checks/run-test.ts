import type { YamlPath } from '../config/yaml-source.js';
import { instant } from '../domain/ids.js';
import type { SubjectNode } from '../subject/members.js';
import type { Check, CheckSet } from './definition.js';
import { createEvaluator, type Evaluation, type Evaluator, type Round } from './evaluator.js';
import { suggestName } from './expression/translation.js';
import { describeEvaluation } from './record.js';
import type { Redactor } from './redactor.js';
import { type CheckTest, fromSample, toSample, type WrittenTest } from './samples.js';
import { listReadTargets, type PlannedSource } from './sources/plan.js';
import { failed, type SourceResult } from './sources/reading.js';

export interface TestFailure {
  readonly path: YamlPath;
  readonly message: string;
}

type Sample = CheckTest['samples'][number];

const DEFAULT_START = '2030-01-01T00:00:00Z';

/** Runs a test of YAML checks, and lists its unmet expectations and any errors in the test itself. Does no I/O. */
export function runCheckTest(test: CheckTest, set: CheckSet, redactor: Redactor): readonly TestFailure[] {
  const failures: TestFailure[] = [];
  for (const { sample, index, mistakes, results } of evaluateSamples(test, set))
    for (const { path, message } of [...mistakes, ...compareVerdicts(sample, results, redactor)])
      failures.push({ path: ['samples', index, ...path], message });
  const hasExpectations = test.samples.some(({ expect }) => Object.keys(expect).length > 0);
  return hasExpectations
    ? failures
    : [...failures, { path: [], message: 'At least one sample in this test must have an `expect` field.' }];
}

/** A source's response is reused in later samples until a sample provides a new one. */
export function* evaluateSamples(
  test: CheckTest,
  set: CheckSet,
  evaluator: Pick<Evaluator, 'evaluate'> = createEvaluator({ suggestsNames: true }),
) {
  const nodes = listNodes(test, set);
  const responses = new Map<string, SourceResult>();
  for (const [index, sample] of test.samples.entries()) {
    const nowMs = Date.parse(test.start ?? DEFAULT_START) + sample.at;
    const mistakes = storeResponses(responses, sample, nodes, set);
    if (sample.at <= (test.samples[index - 1]?.at ?? -1))
      mistakes.push({ path: ['at'], message: '`at` must be later than in the previous sample.' });
    const getReading: Round['getReading'] = (source, node) => {
      const owner = set.sources.get(source)?.scope === 'node' ? node : null;
      const result = responses.get(getKey(source, owner)) ?? failed(`the test has no response for ${source}`);
      // Set the polling interval large enough that the samples count as consecutive readings, however far apart they
      // are.
      return { ...result, atMs: nowMs, intervalMs: sample.at };
    };
    const results = new Map(
      set.checks.map((check) => [check.id, evaluator.evaluate(check, { nodes, nowMs, getReading })]),
    );
    yield { sample, index, mistakes, results };
  }
}

/** A node without a role gets the first role that the checks under test list. */
function listNodes({ roles, samples }: CheckTest, { checks }: CheckSet): readonly SubjectNode[] {
  const names = new Set([...Object.keys(roles), ...samples.flatMap(({ nodes }) => Object.keys(nodes))]);
  const tested = checks.find((check) => check.roles && samples.some(({ expect }) => check.id in expect));
  return [...names].map((name) => ({ name, role: roles[name] ?? tested?.roles?.[0] ?? 'node', parameters: {} }));
}

const getKey = (source: string, node: SubjectNode | null): string => `${source} ${node?.name ?? ''}`;

function storeResponses(
  responses: Map<string, SourceResult>,
  sample: Sample,
  nodes: readonly SubjectNode[],
  set: CheckSet,
): TestFailure[] {
  return [null, ...nodes].flatMap((node) =>
    Object.entries(node ? (sample.nodes[node.name] ?? {}) : sample.cluster).flatMap(([name, written]) => {
      const path = node ? ['nodes', node.name, name] : ['cluster', name];
      const source = set.sources.get(name);
      if (!source)
        return { path, message: `\`${name}\` is not a source. ${suggestName(name, [...set.sources.keys()])}` };
      if ((source.scope === 'node') !== (node !== null))
        return { path, message: `The responses of \`${name}\` belong under \`${node ? 'cluster' : 'nodes'}\`.` };
      try {
        responses.set(getKey(name, node), fromSample(written, source, node));
        return [];
      } catch {
        const envelope = 'a mapping with the keys `$status`, `$body`, `$latency` or `$error`';
        return { path, message: `Expected a response in the source's format, or ${envelope}.` };
      }
    }),
  );
}

function compareVerdicts(
  { expect }: Sample,
  results: ReadonlyMap<string, readonly Evaluation[]>,
  redactor: Redactor,
): TestFailure[] {
  return Object.entries(expect).flatMap(([id, expected]) => {
    const path = ['expect', id];
    const evaluations = results.get(id);
    if (!evaluations)
      return { path, message: `\`${id}\` is not a YAML check. ${suggestName(id, [...results.keys()])}` };
    if (evaluations.length === 0)
      return { path, message: `${id} does not apply to any node in this test. Set \`roles\`.` };
    const pairs =
      typeof expected === 'string'
        ? evaluations.map(({ target }) => [target, expected] as const)
        : Object.entries(expected);
    return pairs.flatMap(([target, verdict]) => {
      const found = evaluations.find((one) => one.target === target);
      if (!found) return { path, message: `${id} does not apply to ${target}.` };
      if (found.verdict === verdict) return [];
      const details = describeEvaluation(found, redactor);
      const actual = `${found.verdict}${details && ` (${details})`}`;
      return { path, message: `Expected ${id} to be ${verdict} on ${target}, but it is ${actual}.` };
    });
  });
}

/** Converts live readings to a sample. Its `at` is in epoch milliseconds until `buildRecordedTest` converts it. */
export function recordSample(
  { nodes, nowMs, getReading }: Round,
  plan: readonly PlannedSource[],
  redactor: Redactor,
): Sample {
  const record = (node: SubjectNode | null) => {
    const sources = plan.filter((planned) => listReadTargets(planned, node ? [node] : []).includes(node));
    return Object.fromEntries(
      sources.map(({ source: { name } }) => [name, toSample(getReading(name, node), redactor)]),
    );
  };
  const responses = Object.fromEntries(nodes.map((node) => [node.name, record(node)]));
  return { at: nowMs, nodes: responses, cluster: record(null), expect: {} };
}

/** Builds a test from recorded samples. Its last sample expects the verdicts that the checks reach on those samples. */
export function buildRecordedTest(
  recorded: Pick<CheckTest, 'subject' | 'roles' | 'samples'>,
  set: CheckSet,
  checks: readonly Check[],
): WrittenTest {
  const startMs = recorded.samples[0]?.at ?? 0;
  const samples = recorded.samples.map((sample) => ({ ...sample, at: sample.at - startMs }));
  const test = { name: `recorded at ${instant(startMs)}`, start: instant(startMs), ...recorded, samples };
  const { results } = [...evaluateSamples(test, set)].at(-1) ?? {};
  const expected = checks.flatMap(({ id }) => {
    const verdicts = (results?.get(id) ?? []).map(({ target, verdict }) => [target, verdict] as const);
    return verdicts.length === 0 ? [] : [[id, Object.fromEntries(verdicts)] as const];
  });
  const written = samples.map(({ at, nodes, cluster }, index) => ({
    at: `${at / 1000}s`,
    nodes,
    ...(Object.keys(cluster).length > 0 && { cluster }),
    ...(index === samples.length - 1 && { expect: Object.fromEntries(expected) }),
  }));
  return { ...test, samples: written };
}
