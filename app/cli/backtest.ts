import { resolve } from 'node:path';
import { loadAgent } from '../../src/config/agent.js';
import { loadPolicy } from '../../src/config/policy.js';
import { usdToMicros } from '../../src/domain/budget/money.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { MedicError } from '../../src/domain/errors.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { createArchive } from '../../src/evidence/archive.js';
import { readBundle } from '../../src/evidence/bundle.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createOverlayStore } from '../../src/evidence/overlay-store.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { skipUnreadable } from '../../src/evidence/unreadable-record.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { capBudget } from '../budget/capped-budget.js';
import { hasModelAccess } from '../config/claude.js';
import { contentFiles, resolvePromptOverride } from '../config/content.js';
import { findClaudeConfig } from '../instance/claude-config.js';
import {
  type BacktestRow,
  backtestPolicy,
  backtestPrompt,
  type PastTicket,
  untestedRow,
} from '../replay/whatif/backtest.js';
import { loadKnownRuns } from '../replay/whatif/known-runs.js';
import { toUnknown } from '../replay/whatif/rated-backtest.js';
import { loadArchivedRecording, type Recording, readRecording } from '../replay/whatif/recording.js';
import type { KnownRuns } from '../replay/whatif/reevaluate.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { once } from './once.js';
import { printRatedTickets } from './rated-backtest.js';
import { createRerunReasoner } from './rerun-reasoner.js';
import { printJson, type Screen } from './screen.js';
import { type Session, withSession } from './session.js';
import { printTable } from './table.js';

export interface BacktestOptions extends CliOptions {
  /** Policy file to test. Without it, `prompt` or `model` is required. */
  readonly policy?: string;
  readonly prompt?: string;
  readonly model?: string;
  readonly rated?: boolean;
  /** Maximum total cost of the model calls in one backtest, in USD. */
  readonly ceiling: number;
}

/**
 * Implements `medic history backtest [BUNDLE...]`. Re-evaluates the archived tickets and the given exported tickets
 * with another policy, prompt or model. Exits with 3 if any outcome would change. Outcomes that cannot
 * be determined are printed, but do not affect the exit code.
 */
export async function backtest(files: readonly string[], options: BacktestOptions, screen: Screen): Promise<number> {
  if ((options.policy === undefined) === ((options.prompt ?? options.model) === undefined))
    throw new MedicError(
      'MEDIC_USAGE',
      'backtest requires either --policy FILE, or one or both of --prompt FILE and --model NAME',
    );
  const rows = await withSession({ home: options.home }, async (session) => {
    const past = await loadPastTickets(files, options);
    const test =
      options.policy === undefined ? createPromptBacktest(options, session) : createPolicyBacktest(options.policy);
    const all: BacktestRow[] = [];
    for (const one of past)
      all.push(...withTicketName(one, 'missing' in one ? [missingTicketRow(one, options)] : await test(one)));
    return all;
  });
  const changed = rows.filter(
    ({ differs, rated }) => differs || rated?.outcome === 'lost' || rated?.outcome === 'changed',
  ).length;
  if (options.json) printJson(screen, 'backtest', rows);
  else printRows(screen, rows);
  return changed > 0 ? EXIT.findings : EXIT.ok;
}

function printRows(screen: Screen, rows: readonly BacktestRow[]): void {
  const notableRows = rows.filter(({ differs, now }) => differs || now === null);
  printTable(screen, {
    heads: ['TICKET', 'TURN', 'WHAT', 'RECORDED', 'NOW', 'WHY'],
    rows: notableRows.map((row) => [
      row.ticket,
      String(row.turn),
      row.what,
      row.recorded,
      row.now ?? 'cannot tell',
      row.reason,
    ]),
    cut: ['RECORDED', 'NOW', 'TICKET'],
  });
  const tickets = new Set(rows.map(({ ticket }) => ticket)).size;
  const changed = rows.filter(({ differs }) => differs).length;
  const open = rows.filter(({ now }) => now === null).length;
  const usd = rows.reduce((sum, row) => sum + row.usd, 0);
  screen.err(
    `${formatCountWithNoun(rows.length, 'decision')} in ${formatCountWithNoun(tickets, 'ticket')}: ${changed} would change, ${open} undetermined, ${rows.length - changed - open} unchanged; cost $${usd.toFixed(4)}`,
  );
  printRatedTickets(screen, rows);
}

interface BacktestTicket extends PastTicket {
  readonly name: string;
  readonly evidence: EvidenceStore;
  runs(): Promise<KnownRuns>;
}

interface MissingTicket extends Pick<BacktestTicket, 'name' | 'rating'> {
  /** Why the ticket cannot be tested. */
  readonly missing: string;
}

type TicketOrMissing = BacktestTicket | MissingTicket;

const withTicketName = ({ name }: TicketOrMissing, rows: readonly BacktestRow[]): BacktestRow[] =>
  rows.map((row) => ({ ...row, ticket: name }));

const missingTicketRow = ({ name, missing, rating }: MissingTicket, { policy }: BacktestOptions): BacktestRow => ({
  ...untestedRow(name, missing),
  ...(rating && policy === undefined && { rated: toUnknown(rating, missing) }),
});

async function loadPastTickets(files: readonly string[], { home, rated }: BacktestOptions): Promise<TicketOrMissing[]> {
  const archive = createArchive({ home: resolve(home) });
  const evidence = createFileStore({ home: resolve(home) });
  const runs = once(() => loadKnownRuns({ archive, own: [] }));
  const here: TicketOrMissing[] = [];
  async function addTicket(id: TicketId): Promise<void> {
    const archived = await archive.load(id);
    if (!archived) return;
    const ticket = toBacktestTicket(id, await loadArchivedRecording(archived, archive), { evidence, runs });
    here.push({ ...ticket, rating: await archive.ratings.read(archived.ticket) });
  }
  const wanted = rated && (await archive.ratings.list());
  for (const id of (await archive.ids()).filter((one) => !wanted || wanted.has(one))) {
    await addTicket(id).catch(
      skipUnreadable(id, ({ error }) => here.push({ name: id, missing: `${error.code} ${error.message}` })),
    );
  }
  return [...here, ...(await Promise.all(files.map(loadBundleTicket)))];
}

async function loadBundleTicket(file: string): Promise<TicketOrMissing> {
  const { archived, earlier, rating, bodies } = await readBundle(file);
  const { history, ticket } = archived;
  const workflowId = ticketWorkflowId(ticket.id);
  const recording = history === null ? null : readRecording({ history, earlier, workflowId, source: ticket.id });
  const runs = once(async () => loadKnownRuns({ archive: null, own: recording ? [recording] : [] }));
  return {
    ...toBacktestTicket(`${ticket.id} (${file})`, recording, { evidence: createOverlayStore({ bodies }), runs }),
    rating,
  };
}

interface TicketSources extends Pick<BacktestTicket, 'evidence'> {
  /** Actions run by tickets in the same archive or export file count towards the policy's rate limits. */
  runs(): Promise<(of: TicketId) => KnownRuns>;
}

function toBacktestTicket(
  name: string,
  recording: Recording | null,
  { evidence, runs }: TicketSources,
): TicketOrMissing {
  if (recording === null) return { name, missing: "the ticket's history is not in the archive" };
  return { name, recording, evidence, runs: async () => (await runs())(recording.input.filing.id) };
}

type BacktestRunner = (one: BacktestTicket) => Promise<BacktestRow[]>;

function createPolicyBacktest(file: string): BacktestRunner {
  const rules = once(() => Promise.all([loadPolicy(file), loadAgent(contentFiles().agentFile)]));
  return async ({ runs, ...one }) => {
    const [{ policy }, agent] = await rules();
    return backtestPolicy(one, { policy, agent, runs });
  };
}

function createPromptBacktest({ home, prompt, model, ceiling }: BacktestOptions, session: Session): BacktestRunner {
  let refused = '';
  let capped: BudgetPort | undefined;
  const wrapBudget = (budget: BudgetPort) =>
    (capped ??= capBudget(budget, { micros: usdToMicros(ceiling), onRefused: (reason) => (refused = reason) }));
  const otherwise = createFailingReasoner(() => refused || 'no model was available');
  const files = once(async () => (prompt === undefined ? {} : resolvePromptOverride(prompt)));
  return async (one) => {
    // Transcripts created by the backtest are not saved with the ticket's evidence.
    const evidence = createOverlayStore({ below: one.evidence });
    const reasoner = { kind: 'claude', model } as const;
    const claude = await findClaudeConfig({ home });
    const paid = { claude, wrapBudget, otherwise, files: await files() };
    const rerunOptions = await createRerunReasoner({
      reasoner,
      home,
      recording: one.recording,
      session,
      evidence,
      ...paid,
    });
    const selectedReasoner = hasModelAccess(claude, process.env)
      ? rerunOptions.reasoner
      : createFailingReasoner(() => 'ANTHROPIC_API_KEY is not set');
    return backtestPrompt(one, { ...rerunOptions, reasoner: selectedReasoner, evidence, requiredModel: model });
  };
}

/** Always throws, because falling back to the rules would reveal nothing about the prompt under test. */
const createFailingReasoner = (why: () => string): Reasoner => ({
  name: 'nobody',
  reason: async () => {
    throw new MedicError('MEDIC_REASONER_UNAVAILABLE', why());
  },
});
