import { describeStatus } from '../../src/domain/ticket/status.js';
import type { TicketRow } from '../../workflows/contract.js';
import type { TicketSummary } from './api/schemas.js';

export type SummarySource = Pick<
  TicketRow,
  | 'ticket'
  | 'phase'
  | 'severity'
  | 'symptom'
  | 'current'
  | 'headline'
  | 'openedAt'
  | 'taken'
  | 'proof'
  | 'restoredAt'
  | 'isLeftStopped'
  | 'gitWait'
  | 'effectOf'
>;

export const toTicketSummary = (row: SummarySource): TicketSummary => ({
  ticket: row.ticket,
  phase: row.phase,
  status: describeStatus(row),
  severity: row.severity ?? null,
  summary: row.current ?? row.symptom,
  headline: row.headline ?? row.current ?? row.symptom,
  openedAt: row.openedAt,
  ...(row.effectOf && { effectOf: row.effectOf }),
});
