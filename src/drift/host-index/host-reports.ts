import { LOOK_BACK_MS } from '../../domain/change-log/related-changes.js';
import { type Comparison, INDEXED_FILES } from '../../domain/drift/comparison.js';
import type { HostReport } from '../../domain/drift/host-changes.js';
import { keepUpWith } from '../../util/stragglers.js';
import type { Baseline } from '../snapshot/store.js';
import { isUnder } from './files.js';
import { type HostIndex, waitForIndex } from './host-index.js';
import { type ReportOptions, reportChanges } from './report.js';

/** Which hosts' changes a service's tickets may see. */
export interface HostSight {
  /** Returns the index of one of the service's own hosts. */
  readonly findIndex: (host: string) => HostIndex | undefined;
  /** `false` if the host also runs a service that is private, or in another environment. */
  readonly isOpen: (host: string) => boolean;
  /** The environment's other open hosts, first those that are closely related or have changed. */
  listOthers(host: string, sinceMs: number): Promise<readonly { readonly host: string; readonly index: HostIndex }[]>;
}

const MAX_OTHER_HOSTS = 6;
const OTHER_HOSTS_MS = 3_600_000;

/** @param afterMs - A pass that began after this is recent enough. */
async function readHostReport(index: HostIndex, afterMs: number, options: ReportOptions): Promise<HostReport> {
  const files = await waitForIndex(index.read(afterMs));
  return files.ok ? reportChanges(files.value, options) : { host: options.host, failure: files.why };
}

interface OwnHostRequest extends Pick<ReportOptions, 'host' | 'nowMs'> {
  readonly baseline: Baseline | null;
  /** Anything but `/` gets all the changes that are remembered there, and not only the last day's. */
  readonly path?: string;
  /** The node's comparison, which has just brought the index up to date. Its differences are not repeated. */
  readonly comparison?: Pick<Comparison, 'differences' | 'notChecked'>;
}

/** On a host that is not open, only the node's own folders are covered. Returns `null` if nothing is. */
export async function readOwnHost(
  { findIndex, isOpen }: HostSight,
  { host, nowMs, baseline, path = '/', comparison }: OwnHostRequest,
): Promise<HostReport | null> {
  const index = findIndex(host);
  if (!index || comparison?.notChecked.some(({ what }) => what === INDEXED_FILES)) return null;
  const allowed = isOpen(host) ? ['/'] : (baseline?.latest.configFolders ?? []);
  const under = isUnder(path, allowed) ? [path] : allowed.filter((folder) => isUnder(folder, [path]));
  if (under.length === 0) return null;
  return readHostReport(index, comparison ? 0 : nowMs, {
    host,
    nowMs,
    sinceMs: path === '/' ? nowMs - LOOK_BACK_MS : 0,
    under: under.includes('/') ? undefined : under,
    shown: comparison?.differences.flatMap(({ name, basis }) => (basis === 'snapshot' ? name : [])),
  });
}

/** A host that takes much longer than `ownRead`, or else than the quickest host, is reported as not checked. */
export async function readOtherHosts(
  sight: HostSight,
  { host: own = '', nowMs }: { readonly host?: string; readonly nowMs: number },
  ownRead?: Promise<unknown>,
): Promise<readonly HostReport[]> {
  const sinceMs = nowMs - OTHER_HOSTS_MS;
  const reads = (await sight.listOthers(own, sinceMs))
    .slice(0, MAX_OTHER_HOSTS)
    .map(({ host, index }) => ({ host, read: readHostReport(index, nowMs - 1, { host, sinceMs, nowMs }) }));
  const pace = ownRead ?? Promise.race(reads.map(({ read }) => read));
  return Promise.all(
    reads.map(async ({ host, read }) => {
      const report = await keepUpWith(pace, read);
      if (!report) return { host, failure: 'it could not be read in time' };
      return 'failure' in report ? report : { ...report, written: [] };
    }),
  );
}
