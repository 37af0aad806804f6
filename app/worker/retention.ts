import type { Logger } from 'pino';
import { DEFAULT_CHANGE_RETENTION_MS } from '../../src/domain/change-log/logged-change.js';
import { getTicketSubject, type TicketId } from '../../src/domain/ids.js';
import { removeOldSnapshots } from '../../src/drift/snapshot/store.js';
import { findHashes } from '../../src/evidence/bundle.js';
import { removeOldChanges } from '../../src/evidence/change-log.js';
import { removeOldEvidence } from '../../src/evidence/file-store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { openQuestions } from '../../src/evidence/questions.js';
import { pause } from '../../src/util/pause.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import type { Retention } from '../config/medic.js';

export interface RetentionOptions {
  readonly home: string;
  readonly stateDir: string;
  readonly subjects: readonly string[];
  readonly tickets: Pick<TicketRepository, 'listOpen' | 'ticket' | 'timeline'>;
  readonly getRetention: () => Promise<Retention | undefined>;
  readonly now: () => number;
}

const FIRST_RUN_AFTER_MS = 60_000;
const RUN_INTERVAL_MS = 6 * 3_600_000;

/** @param getOptions - Returns `null` while this is another worker's job. */
export async function enforceRetention(
  getOptions: () => RetentionOptions | null,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  for (let waitMs = FIRST_RUN_AFTER_MS; ; waitMs = RUN_INTERVAL_MS) {
    await pause(waitMs, signal);
    if (signal.aborted) return;
    const options = getOptions();
    if (!options) continue;
    try {
      const removed = await removeExpiredData(options);
      if (Object.values(removed).some((count) => count > 0))
        log.info(removed, 'deleted data that is older than its retention period');
    } catch (error) {
      log.warn({ error: String(error) }, 'failed to apply the retention settings');
    }
  }
}

/** Returns how many objects were deleted. If any open ticket cannot be read, no evidence is deleted. */
export async function removeExpiredData(options: RetentionOptions): Promise<Record<keyof Retention, number>> {
  const { home, stateDir, subjects, tickets, now } = options;
  const { evidence: evidenceMs, snapshots: snapshotsMs, changes: changesMs } = (await options.getRetention()) ?? {};
  const changes = await removeOldChanges(openHomeStore(stateDir), now() - (changesMs ?? DEFAULT_CHANGE_RETENTION_MS));
  const removed = { evidence: 0, snapshots: 0, changes };
  if (evidenceMs === undefined && snapshotsMs === undefined) return removed;
  const open = (await tickets.listOpen()).map(({ ticket }) => ticket);
  if (snapshotsMs !== undefined)
    for (const subject of subjects.filter((name) => !open.some((ticket) => getTicketSubject(ticket) === name)))
      removed.snapshots += await removeOldSnapshots(openHomeStore(stateDir), subject, now() - snapshotsMs);
  if (evidenceMs !== undefined)
    removed.evidence = await removeOldEvidence({
      home,
      beforeMs: now() - evidenceMs,
      kept: await listHashesInUse(options, open),
    });
  return removed;
}

async function listHashesInUse(
  { home, tickets }: RetentionOptions,
  open: readonly TicketId[],
): Promise<ReadonlySet<string>> {
  const questions = openQuestions(openHomeStore(home));
  const hashes = new Set<string>();
  for (const id of open) {
    const ticket = await tickets.ticket(id);
    const records = [ticket, await tickets.timeline(id), await questions.list({ ...ticket, id })];
    for (const hash of findHashes(JSON.stringify(records))) hashes.add(hash);
  }
  return hashes;
}
