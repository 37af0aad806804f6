import { type Difference, EXISTENCE_KINDS } from '../../domain/drift/comparison.js';
import type { ContainerReport } from '../../domain/drift/container.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { listContainerPeers } from '../snapshot/container-facts.js';
import type { Records } from '../snapshot/records.js';
import { withoutDigest } from '../snapshot/secrets.js';
import { getFact, HOST_FILES } from '../snapshot/snapshot.js';
import { isData } from '../values.js';
import type { CompareContext } from './healthy-value.js';

const MAX_SETTINGS = 80;
const MAX_SETTING_CHARS = 200;

function isRecreated({ current, baseline }: CompareContext): boolean {
  const [before, now] = [baseline?.latest.container, current.container];
  return before !== undefined && now !== undefined && before.created !== now.created;
}

export function describeContainer(context: CompareContext, records: Records): ContainerReport | undefined {
  const { container, facts } = context.current;
  if (!container) return undefined;
  return {
    service: container.service,
    files: container.files.filter((name) => getFact(context.current, { kind: 'file', name })),
    settings: Object.entries(facts)
      .filter(
        ([key, value]) =>
          value !== null && /^unit (ImageName|Cmd|Entrypoint|Healthcheck|NetworkMode|Network\.|Env\.)/.test(key),
      )
      .slice(0, MAX_SETTINGS)
      .map(([key, value]) =>
        toOneLine(`${key.slice('unit '.length)}=${withoutDigest(value ?? '')}`, MAX_SETTING_CHARS),
      ),
    isRecreated: isRecreated(context),
    peers: listContainerPeers(records),
  };
}

/**
 * Marks Compose files, and drops what follows from the engine's own work. A new container has none of the files that the
 * old one wrote outside its mounts, and one that has left a network has lost that network's routes.
 */
export function foldContainerChanges(all: readonly Difference[], context: CompareContext): readonly Difference[] {
  const { container, dependencies } = context.current;
  if (!container) return all;
  const isRewired = all.some(
    ({ name, healthy, current, wasHealthyWith }) =>
      name.startsWith('Network.') && !(healthy && current) && !wasHealthyWith,
  );
  const isNew = isRecreated(context);
  return all.flatMap((difference): Difference | [] => {
    const { kind, name, current } = difference;
    if (kind === 'file' && container.files.includes(name)) return { ...difference, definesContainer: true };
    if (HOST_FILES.includes(name)) return isNew || isRewired ? [] : difference;
    if (isRewired && (kind === 'route' || kind === 'interface')) return [];
    const isKept = isData(name, dependencies) || container.mountPoints.some((point) => isWithin(name, point));
    const isLost = current === null && EXISTENCE_KINDS.includes(kind) && !isKept;
    return isNew && (isLost || kind === 'mount') ? [] : difference;
  });
}
