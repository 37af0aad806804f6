import type { Change } from '../../domain/changes/change.js';
import type { Comparison, Difference, Hunk } from '../../domain/drift/comparison.js';
import { asksToKeep } from '../../domain/text/keep-note.js';

type Outcome = Change | { readonly whyNot: string };
type ContainerState = Pick<Comparison, 'differences' | 'dependencies' | 'container'>;

/** Returns `null` if no step restores this property of a container. */
export function revertContainer(difference: Difference, state: ContainerState): Outcome | null {
  return (state.container?.isRecreated ? revertDefinition(difference, state) : null) ?? revertInPlace(difference);
}

function revertInPlace({ name, healthy, current }: Difference): Outcome | null {
  if (healthy === null) return null;
  if (name.startsWith('Network.'))
    return current === null ? { kind: 'set-container', property: name, value: healthy } : null;
  const [before = 0, now = 0] = [healthy, current].map((value) => Math.max(Number(value) || 0, 0));
  if (!/^(Memory|NanoCpus|CpuQuota|PidsLimit)$/.test(name) || now === 0 || (before !== 0 && before <= now)) return null;
  if (before === 0 && (name === 'Memory' || name === 'NanoCpus'))
    return {
      whyNot: `the container has to be created again to remove its ${name === 'Memory' ? 'memory' : 'CPU'} limit`,
    };
  return name === 'Memory'
    ? { kind: 'set-memory-limit', bytes: before }
    : { kind: 'set-container', property: name, value: String(before) };
}

/** Reverts only this service's part of a file, because the other services may be running well with theirs. */
function revertDefinition(
  { name, current }: Difference,
  { differences, dependencies, container }: ContainerState,
): Outcome | null {
  const setsValue = (line: string) => {
    const [, variable, value] = /^(?:export )?([\w.]+)=["']?([^"']*)/.exec(line) ?? [];
    return (
      name === `Env.${variable}` ||
      (Boolean(value) &&
        current
          ?.split(/[:/@]/)
          .concat(current)
          .includes(value ?? ''))
    );
  };
  const isOwn = (hunk: Hunk) =>
    hunk.keys?.every((key) => key.startsWith(`services.${container?.service}.`)) ||
    [...hunk.healthy, ...hunk.current].some(setsValue);
  const [file, ...others] = differences.filter((one) => one.definesContainer && one.hunks?.some(isOwn));
  if (!file) return null;
  const hunks = file.hunks?.filter(isOwn) ?? [];
  const edits = hunks.flatMap(({ revert }) => revert ?? []);
  if (hunks.some(({ comments = [], current: lines }) => [...comments, ...lines].some(asksToKeep)))
    return { whyNot: `a comment in ${file.name} marks the change as deliberate` };
  if (
    dependencies.dataDirs.length > 0 &&
    differences.some((one) => /^(Image|Mounts)$/.test(one.name) && !one.wasHealthyWith)
  )
    return { whyNot: 'the container may already have written data with its new image or mounts' };
  if (others.length > 0 || edits.length < hunks.length || file.current === null)
    return {
      whyNot: `it cannot undo the edit to ${file.name} exactly: correct that file, then run \`docker compose up -d\``,
    };
  return { kind: 'control-unit', operation: 'restart', recreate: { file: file.name, edits } };
}
