import { buildFilesCall } from '../../../src/domain/drift/comparison.js';
import { serializeComparison } from '../../../src/drift/compare/serialize.js';
import { contributeDiff } from '../../../src/drift/diff-api.js';
import { type HostSight, readOtherHosts } from '../../../src/drift/host-index/host-reports.js';
import { attach } from '../../../src/subject/attach.js';
import { noResponse } from '../../../src/subject/observer.js';
import type { OpenSubject } from '../../../src/subject/type.js';

export const ALL_HOSTS_CALL = buildFilesCall('all', '/');

/** An alert that names no host, such as one about a URL, has no node to compare. It still gets the hosts' changes. */
export function attachHostChanges(
  open: OpenSubject,
  {
    sight,
    secrets,
    now,
  }: { readonly sight: HostSight; readonly secrets: readonly string[]; readonly now: () => number },
): OpenSubject {
  return attach(open, {
    contribution: contributeDiff(),
    observe: async (...args) => ({ ...((await open.observer.observe(...args)) as object), hasDiffApi: true }),
    async answer({ path }) {
      if (path !== ALL_HOSTS_CALL.path) return noResponse('this ticket has no nodes: set `service` to compare one');
      const hostChanges = await readOtherHosts(sight, { nowMs: now() });
      if (hostChanges.length === 0) return noResponse('this ticket may read the index of no host');
      return { status: 200, node: null, body: serializeComparison({ hostChanges }, secrets) };
    },
  });
}
