import { isDeepStrictEqual } from 'node:util';
import { createEvaluator } from '../../../src/checks/evaluator.js';
import { evaluateSamples } from '../../../src/checks/run-test.js';

const STEPS = 12;
const NUMBER = /\d{4}-\d\d-\d\dT[\d:.]+Z|\d+(?:\.\d+)?(?:e[+-]?\d+)?/g;

/** Continues every number and time of a response in the direction that it took from `before` to `last`. */
function extrapolate(before, last, steps, kind) {
  if (typeof last === 'number')
    return typeof before === 'number' && kind !== 'churn' ? last + (last - before) * steps : last;
  if (Array.isArray(last)) return last.map((one, at) => extrapolate(before?.[at], one, steps, kind));
  if (last && typeof last === 'object')
    return Object.fromEntries(
      Object.entries(last).map(([key, one]) => [key, extrapolate(before?.[key], one, steps, kind)]),
    );
  if (typeof last !== 'string') return last;
  // A word that changed, such as the name of a leader, keeps changing.
  if (kind === 'churn') return before === last ? last : `${last}-${steps}`;
  const shape = (line) => line.replace(NUMBER, '');
  const lines = String(before ?? '').split('\n');
  return last.replace(/^.+$/gm, (line) => {
    const at = lines.findIndex((one) => shape(one) === shape(line));
    // A series that was missing counts from zero.
    const earlier = (at < 0 ? line.replace(/ [\d.]+$/, ' 0') : lines.splice(at, 1)[0]).match(NUMBER);
    return line.replace(NUMBER, (value) => {
      const old = earlier?.shift() ?? value;
      if (old === value) return value;
      if (value.endsWith('Z')) return new Date(extrapolate(Date.parse(old), Date.parse(value), steps)).toISOString();
      return String(extrapolate(Number(old), Number(value), steps));
    });
  });
}

function mergeResponses(samples) {
  const merged = { cluster: {}, nodes: {} };
  for (const { cluster, nodes } of samples) {
    Object.assign(merged.cluster, cluster);
    for (const [name, responses] of Object.entries(nodes)) merged.nodes[name] = { ...merged.nodes[name], ...responses };
  }
  return merged;
}

const DISTURBANCES = {
  verification(evaluator, check, target, atMs) {
    evaluator.history.restartWindows(check, target, atMs);
    return evaluator;
  },
  restart({ history }, check) {
    const next = createEvaluator();
    next.history.restore([check], JSON.parse(JSON.stringify(history.save())));
    return next;
  },
  both: (evaluator, ...rest) => DISTURBANCES.restart(DISTURBANCES.verification(evaluator, ...rest), ...rest),
};

/** Returns the verdicts on `target` after the first `count` samples, at which point `disturb` is applied. */
function listVerdicts(test, set, { count, target, disturb = (same) => same }) {
  let [evaluator, taken] = [createEvaluator(), 0];
  const evaluate = (check, round) => {
    if (taken++ === count) evaluator = disturb(evaluator, check, target, round.nowMs);
    return evaluator.evaluate(check, round);
  };
  return [...evaluateSamples(test, set, { evaluate })]
    .slice(count)
    .map(({ results }) => [...results.values()][0].find((one) => one.target === target).verdict);
}

/**
 * Continues a check's own test from its first failing sample, with constant values and along their trend. An
 * input counts as staying bad if the undisturbed check still fails after more than its longest window.
 */
export function listDisturbedVerdicts(test, set) {
  const [check] = set.checks;
  if (!test.samples.some((sample) => check.id in sample.expect)) return [];
  const failures = [...evaluateSamples(test, set)].map(({ results }) =>
    results.get(check.id).find(({ verdict }) => verdict === 'failing'),
  );
  const count = failures.findIndex(Boolean) + 1;
  if (count === 0) return [];
  const [past, { target }] = [test.samples.slice(0, count), failures[count - 1]];
  const [last, before = { at: last.at - 60_000 }] = past.toReversed();
  const latest = mergeResponses(past);
  const previous = past
    .map((_, at) => mergeResponses(past.slice(0, at)))
    .findLast((one) => !isDeepStrictEqual(one, latest));
  const stepMs = last.at - before.at;
  const beyondWindows = Math.ceil(Math.max(0, ...check.terms.map(({ windowMs }) => windowMs)) / stepMs);
  return (check.terms.length > 0 ? ['constant', 'trend', 'churn'] : ['constant']).flatMap((kind) => {
    const build = (step) => ({
      ...(kind === 'constant' ? latest : extrapolate(previous, latest, step, kind)),
      at: last.at + step * stepMs,
      // A test's expectations decide the role of its nodes.
      expect: { [check.id]: 'failing' },
    });
    const steps = Array.from({ length: 2 * STEPS }, (_, at) => at + 1 + (at < STEPS ? 0 : beyondWindows));
    const longer = { ...test, samples: [...past, ...steps.map(build)] };
    const control = listVerdicts(longer, set, { count, target });
    if (control.slice(0, STEPS).includes('passing') || control.at(-1) !== 'failing') return [];
    const soon = { ...longer, samples: longer.samples.slice(0, count + STEPS) };
    return Object.entries(DISTURBANCES).map(([name, disturb]) => ({
      name: `${test.name} (${kind}, ${name})`,
      verdicts: listVerdicts(soon, set, { count, target, disturb }),
    }));
  });
}
