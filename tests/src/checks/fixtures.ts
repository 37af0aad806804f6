import type { CheckSet } from '../../../src/checks/definition.js';
import type { LoadContext } from '../../../src/checks/load/entry.js';
import { collectEntries } from '../../../src/checks/load/files.js';
import { compileCheckSet } from '../../../src/checks/load/load.js';
import { describeEvaluation } from '../../../src/checks/record.js';
import { createRedactor } from '../../../src/checks/redactor.js';
import { evaluateSamples } from '../../../src/checks/run-test.js';
import { parseYamlSource } from '../../../src/config/yaml-source.js';
import { type HttpClassifier, READ } from '../../../src/policy/classifier.js';
import type { SelfScope } from '../../../src/policy/classifiers/self.js';
import { listSourceProtocols } from '../../../subjects/registry.js';

export const NO_SELF: SelfScope = { paths: [], endpoints: [], programs: ['medic'], pids: [] };

export const APP_CLASSIFIERS: readonly HttpClassifier[] = [
  { api: 'app', method: 'GET', path: /^\/dump/, classify: () => ({ kind: 'forbidden', reason: 'it is expensive' }) },
  { api: 'app', method: 'GET', path: /^\//, classify: () => READ },
];

const CONTEXT: LoadContext = {
  type: 'app',
  actions: ['start-node'],
  playbooks: [{ name: 'lower', cures: ['repairable'] }],
  roles: ['primary', 'replica'],
  placeholders: ['address', 'hostname', 'port', 'host'],
  codedChecks: [{ name: 'responds', title: 'every node responds', use: 'files' }],
  causes: ['process-dead'],
  rules: { commandClassifiers: [], httpClassifiers: APP_CLASSIFIERS, endpoints: {}, self: NO_SELF },
  hosts: ['here'],
  hasPrometheus: true,
  protocols: listSourceProtocols(),
};

/** Loads the `sources` and `checks` of a medic.yaml. */
export async function loadChecks(
  text: string,
  { file = 'medic.yaml', ...context }: Partial<LoadContext> & { readonly file?: string } = {},
): Promise<CheckSet> {
  const root = { file, origin: 'config', yaml: parseYamlSource({ path: file, text }) } as const;
  return compileCheckSet(await collectEntries(root, context.files ?? []), { ...CONTEXT, ...context });
}

export const REDACTOR = createRedactor([], {}, () => 0);

/** The responses of one sample, by node and source. */
export type Responses = Record<string, Record<string, unknown>>;

/**
 * Evaluates one check over samples, with the sources `data` (JSON) and `m` (metrics).
 *
 * @param samples - Pairs of seconds and responses.
 * @returns For each sample, the verdict and the details by target.
 */
export async function evaluateOverTime(check: object, samples: readonly (readonly [number, Responses])[]) {
  const sources = { data: { http: 'http://{{address}}/' }, m: { prometheus: 'http://{{address}}/metrics' } };
  const set = await loadChecks(JSON.stringify({ sources, checks: [{ id: 'it', ...check }] }));
  if (set.mistakes.length > 0) throw new Error(JSON.stringify(set.mistakes));
  const written = samples.map(([seconds, nodes]) => ({ at: seconds * 1000, nodes, cluster: {}, expect: {} }));
  return Array.from(evaluateSamples({ name: '', roles: {}, samples: written }, set), ({ results }) =>
    Object.fromEntries(
      (results.get('it') ?? []).map((one) => [
        one.target,
        { verdict: one.verdict, details: describeEvaluation(one, REDACTOR), shown: one.getShownValues()[0]?.value },
      ]),
    ),
  );
}
