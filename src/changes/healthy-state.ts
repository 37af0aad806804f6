import { dirname } from 'node:path/posix';
import type { Step } from '../domain/approval/proposal.js';
import type { Change } from '../domain/changes/change.js';
import { type ChangeSite, isPathChange, type PathChange } from '../domain/changes/prepared.js';
import {
  buildLoneDiffCall,
  type Comparison,
  type Difference,
  parseComparisonBody,
} from '../domain/drift/comparison.js';
import type { Target } from '../domain/ids.js';
import { isWithin } from '../policy/classifiers/paths.js';
import type { OpenSubject } from '../subject/type.js';
import type { Differences } from './kinds/kind.js';
import { CHANGE_KINDS } from './kinds.js';

type Observer = OpenSubject['observer'];
type Paths = Partial<Pick<ChangeSite, 'realPath' | 'realTo' | 'dataDirs' | 'restored'>>;

export type HealthyComparison = Pick<Comparison, 'differences'> &
  Partial<Pick<Comparison, 'dependencies' | 'processes' | 'canReload'>>;

/** Compares a node with its healthy state. There are no differences if the node cannot be compared. */
export async function readComparison(
  observer: Pick<Observer, 'http'>,
  node: Target,
  signal?: AbortSignal,
): Promise<HealthyComparison> {
  const { status, body } = await observer.http(buildLoneDiffCall(node), signal);
  return (status === 200 && parseComparisonBody(body)) || { differences: [] };
}

const listAtPath = (change: Change, { realPath }: Paths, differences: readonly Difference[]) =>
  differences.filter(({ name }) => isPathChange(change) && (name === change.path || name === realPath));

/** Lists the lines that the file being changed is known to have contained when the node was healthy. */
export const listHealthyLines = (change: Change, site: Paths, differences: readonly Difference[]): readonly string[] =>
  listAtPath(change, site, differences)
    .flatMap(({ hunks = [] }) => hunks)
    .flatMap(({ healthy, revert }) => [...healthy, ...(revert?.new.split('\n') ?? [])]);

/** True only if the change does nothing but revert one of the node's `differences`. */
export function restoresHealthyValue(change: Change, site: Paths, differences: readonly Difference[]): boolean {
  if (site.restored?.isUnproven) return false;
  const found: Differences = {
    all: differences,
    own: listAtPath(change, site, differences),
    healthyLines: listHealthyLines(change, site, differences),
    dataDirs: site.dataDirs ?? [],
    has: (kind, name, value) =>
      differences.some((one) => one.kind === kind && one.name === name && one.healthy === value),
  };
  return CHANGE_KINDS[change.kind].restoresHealthy?.(change, found) === true;
}

/**
 * Checks whether a recursive change gives a folder back to the service. It does if it restores the folder's healthy
 * state, or gives the service's user a data directory or a folder with a file that the service reads when it starts.
 */
export function returnsFolderToService(
  change: PathChange,
  site: Pick<ChangeSite, 'dataDirs'>,
  { differences, dependencies }: HealthyComparison,
): boolean {
  if (restoresHealthyValue(change, site, differences)) return true;
  if (change.kind !== 'set-owner' || change.owner !== dependencies?.user) return false;
  return (
    site.dataDirs.some((directory) => isWithin(change.path, directory)) ||
    dependencies.startFiles.some((file) => dirname(file) === change.path)
  );
}

/** Also accepts steps that restart a node so that its restored files take effect. */
export async function onlyRestoresHealthyValues(
  observer: Pick<Observer, 'http'>,
  steps: readonly Step[],
  signal?: AbortSignal,
): Promise<boolean> {
  const byNode = new Map<Target, readonly Difference[]>();
  for (const step of steps) {
    if (!step.change) return false;
    const { change, site, node: target = step.target } = step.change;
    if (change.kind === 'control-unit') {
      const isRunningMember = site?.unit?.member && site.unit.status === 'running';
      if (isRunningMember && !site.activates) return false;
      continue;
    }
    const differences = byNode.get(target) ?? (await readComparison(observer, target, signal)).differences;
    byNode.set(target, differences);
    if (!restoresHealthyValue(change, site ?? {}, differences)) return false;
  }
  return true;
}
