import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { CONNECTION_ERROR } from '../../domain/drift/container.js';
import { type Clue, findStrongest, POINTS, type Signal, signalIf } from './clues.js';
import { containsTerm } from './mentions.js';

/** Links a change in a container's definition to its failure. */
export function listContainerSignals(
  { kind, name, healthy, current, wasHealthyWith }: Difference,
  { container }: Comparison,
  clues: readonly Clue[],
): readonly Signal[] {
  if (!container || kind !== 'unit' || wasHealthyWith || name === 'RestartPolicy') return [];
  if (name.startsWith('Network.'))
    return signalIf(current === null, POINTS.named, 'the container has left this network');
  const old = healthy?.split(/[:/@,]/) ?? [];
  const added = current?.split(/[:/@,]/).filter((part) => part.length > 2 && !old.includes(part)) ?? [];
  const terms = name.startsWith('Env.') ? [name.slice('Env.'.length), ...added] : [];
  const named = findStrongest(clues, ({ text, label }) =>
    terms.some((term) => containsTerm(text, term))
      ? { points: POINTS.named, reason: `${label} names this variable or its value` }
      : null,
  );
  // A good release fails too while its upstream is down.
  const blamesOther =
    name !== 'Healthcheck' && clues.some(({ text, label }) => !/symptom/.test(label) && CONNECTION_ERROR.test(text));
  return named.length > 0
    ? named
    : signalIf(
        container.isRecreated && !blamesOther,
        POINTS.related,
        'the container was just recreated with this change',
      );
}
