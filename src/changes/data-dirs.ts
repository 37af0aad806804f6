import type { ChangeSite } from '../domain/changes/prepared.js';
import { buildDiffCall, type Comparison } from '../domain/drift/comparison.js';
import type { OpenSubject } from '../subject/type.js';
import type { Placement } from './placement.js';

/** Finds the data directories of the nodes on one host, whether or not their processes are running. */
export async function findDataDirs(
  { observer }: Pick<OpenSubject, 'observer'>,
  placements: readonly Placement[],
  signal?: AbortSignal,
): Promise<Pick<ChangeSite, 'dataDirs' | 'hasUnknownData'>> {
  const lists = await Promise.all(
    placements.map(async ({ node, host }) => {
      if (host.control?.dataDirs) return host.control.dataDirs;
      const { status, body } = await observer.http(buildDiffCall(node), signal);
      return status === 200 ? (JSON.parse(body) as Comparison).dependencies.dataDirs : [];
    }),
  );
  return { dataDirs: [...new Set(lists.flat())].sort(), hasUnknownData: lists.some((list) => list.length === 0) };
}
