import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { parseTicketId, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { ArchivedTicket } from '../../src/evidence/archive.js';
import { unpackBundle } from '../../src/evidence/bundle.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createOverlayStore } from '../../src/evidence/overlay-store.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { fetchHistoryText, loadEarlierHistories, parseHistory } from '../client/history.js';
import { findOpenRunId } from '../client/open-run.js';
import type { Screen } from './screen.js';
import type { Session, SessionOptions } from './session.js';

export interface TicketRecord {
  /** The workflow history, as JSON text. */
  readonly history: string;
  /** Histories of the ticket's earlier workflow runs, oldest first. */
  readonly earlier: readonly string[];
  readonly workflowId: string;
  /** Origin of the record, for use in messages: `tikv/7 (archive)`, `tikv/7 (running)` or the file's path. */
  readonly source: string;
  /** True if the record came from a file, which may belong to another instance. */
  readonly isFile: boolean;
  readonly evidence: EvidenceStore;
  /** The ticket's timeline as originally recorded, or `null` if only its Temporal workflow history is available. */
  readonly trail: readonly TimelineEvent[] | null;
}

/** `what` is a ticket ID, or the path of an exported ticket or a Temporal history. */
export const loadTicketRun = (what: string, session: Session, home: string): Promise<TicketRecord> =>
  isFile(what) ? loadFromFile(what) : loadFromTicket(what, session, home);

/** Suppresses notices about the home directory when the ticket is read from a file. */
export const getSessionOptions = (what: string, { home }: { readonly home: string }, screen: Screen): SessionOptions =>
  isFile(what) ? { home } : { home, screen };

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

const isTicketText = (text: string): boolean => parseTicketId(text) !== null || /^[0-9]+$/.test(text);

/** Loads a record from a file. Throws `MEDIC_BUNDLE_UNREADABLE` or `MEDIC_HISTORY_UNREADABLE`. */
async function loadFromFile(path: string): Promise<TicketRecord> {
  const bytes = readFileSync(path);
  if (!isGzip(bytes)) return loadFromHistoryText(path, bytes.toString('utf8'));
  const { archived, bodies, earlier = [] } = await unpackBundle(bytes, path);
  if (archived.history === null)
    throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${path}: the bundle contains no history`);
  const { id } = archived.ticket;
  const evidence = createOverlayStore({ bodies });
  const { history, trail } = archived;
  const workflowId = ticketWorkflowId(id);
  return { history, earlier, workflowId, source: `${id} (${path})`, evidence, trail, isFile: true };
}

const isGzip = (bytes: Buffer): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

function loadFromHistoryText(path: string, history: string): TicketRecord {
  const started = parseHistory(history, path).events?.[0]?.workflowExecutionStartedEventAttributes;
  const workflowId = started?.workflowId || 'replayed';
  return {
    history,
    earlier: [],
    workflowId,
    source: path,
    evidence: createOverlayStore({}),
    trail: null,
    isFile: true,
  };
}

async function loadFromTicket(what: string, session: Session, home: string): Promise<TicketRecord> {
  if (!isTicketText(what))
    throw new MedicError('MEDIC_HISTORY_UNREADABLE', `\`${what}\` is neither a file nor a ticket ID`);
  const ticket = await session.repository.resolve(what);
  const loadedHistory = await loadHistory(ticket, session);
  const evidence = createFileStore({ home: resolve(home) });
  const { repository, client } = session;
  const earlier = await loadEarlierHistories({ ticket, history: loadedHistory.history, archive: repository, client });
  return { ...loadedHistory, earlier, workflowId: ticketWorkflowId(ticket), evidence, isFile: false };
}

/** Tries the running ticket (even if reopened), then the archive, then the history that Temporal retained. */
async function loadHistory(
  ticket: TicketId,
  { repository, client }: Session,
): Promise<Omit<TicketRecord, 'earlier' | 'workflowId' | 'evidence' | 'isFile'>> {
  const workflowId = ticketWorkflowId(ticket);
  const run = client && (await findOpenRunId(client, ticket));
  const archived = await repository.archived(ticket);
  if (client && run) {
    const history = await fetchHistoryText(client, workflowId, run);
    return { history, source: describeRunningSource(ticket, archived), trail: null };
  }
  if (archived?.history) return { history: archived.history, source: `${ticket} (archive)`, trail: archived.trail };
  if (client) return { history: await fetchHistoryText(client, workflowId), source: ticket, trail: null };
  throw new MedicError('MEDIC_TICKET_UNKNOWN', `there is no recorded history of ${ticket}`);
}

/** Escalated tickets are archived while open, so only a closed archived copy means that it was reopened. */
export const describeRunningSource = (ticket: TicketId, archived: ArchivedTicket | null): string =>
  archived && isClosed(archived.phase)
    ? `${ticket} (running again; its earlier outcome is in the archive)`
    : `${ticket} (running)`;
