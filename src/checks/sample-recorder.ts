import { instant } from '../domain/ids.js';
import type { SubjectNode } from '../subject/members.js';
import type { Check, CheckSet } from './definition.js';
import type { Round } from './evaluator.js';
import type { Redactor } from './redactor.js';
import { evaluateSamples } from './run-test.js';
import { type CheckTest, toSample, type WrittenTest } from './samples.js';
import { listReadTargets, type PlannedSource } from './sources/plan.js';

export interface RecorderOptions {
  readonly subject: string;
  readonly set: CheckSet;
  readonly checks: readonly Check[];
  readonly plan: readonly PlannedSource[];
  readonly redactor: Redactor;
}

/** Records live readings and turns them into a test for `medic check test`. */
export interface SampleRecorder {
  add(round: Round): void;
  /**
   * Returns the recorded test. The checks are run on the recorded samples, and the resulting verdicts become the
   * expectations of the last sample.
   */
  getTest(): WrittenTest;
}

export function createSampleRecorder({ subject, set, checks, plan, redactor }: RecorderOptions): SampleRecorder {
  const samples: CheckTest['samples'] = [];
  const roles: Record<string, string> = {};
  let startMs: number | null = null;
  return {
    add({ nodes, nowMs, getReading }) {
      startMs ??= nowMs;
      const record = (node: SubjectNode | null) => {
        const sources = plan.filter((planned) => listReadTargets(planned, node ? [node] : []).includes(node));
        return Object.fromEntries(
          sources.map(({ source: { name } }) => [name, toSample(getReading(name, node), redactor)]),
        );
      };
      for (const { name, role } of nodes) roles[name] = role;
      const responses = Object.fromEntries(nodes.map((node) => [node.name, record(node)]));
      samples.push({ at: nowMs - startMs, nodes: responses, cluster: record(null), expect: {} });
    },
    getTest() {
      const start = instant(startMs ?? 0);
      const test = { name: `recorded at ${start}`, subject, start, roles, samples };
      const { results } = [...evaluateSamples(test, set)].at(-1) ?? {};
      const expected = checks.flatMap(({ id }) => {
        const verdicts = (results?.get(id) ?? []).map(({ target, verdict }) => [target, verdict] as const);
        return verdicts.length === 0 ? [] : [[id, Object.fromEntries(verdicts)] as const];
      });
      return {
        ...test,
        samples: samples.map(({ at, nodes, cluster }, index) => ({
          at: `${at / 1000}s`,
          nodes,
          ...(Object.keys(cluster).length > 0 && { cluster }),
          ...(index === samples.length - 1 && { expect: Object.fromEntries(expected) }),
        })),
      };
    },
  };
}
