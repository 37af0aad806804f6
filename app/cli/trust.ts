import { createArchive } from '../../src/evidence/archive.js';
import type { OnUnreadable } from '../../src/evidence/unreadable-record.js';
import { type ActionTrackRecord, computeTrackRecords } from '../eval/scoring/trust.js';
import { computeScore } from '../score/score.js';
import { toScoredTicket } from '../score/scored-ticket.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { printScore } from './score.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';
import { withUnreadableRecords } from './unreadable-records.js';

export interface TrustOptions extends CliOptions {
  /** Success rate in per cent that an action's lower confidence bound must reach to suggest pre-approval. */
  readonly bar: number;
  readonly subject?: string;
}

const ADVICE: Readonly<Record<ActionTrackRecord['advice'], string>> = {
  'pre-approve': 'could be pre-approved',
  keep: 'pre-approved',
  ask: 'keep requiring approval',
  'take back': 'pre-approved but did not help: revoke the pre-approval',
};

/** Shows the score and each action's success rate, and suggests which to pre-approve. The user decides. */
export const trust = (options: TrustOptions, screen: Screen): Promise<number> =>
  withUnreadableRecords(screen, (onUnreadable) => printTrust(options, screen, onUnreadable));

async function printTrust(
  { home, bar, json, subject: service }: TrustOptions,
  screen: Screen,
  onUnreadable: OnUnreadable,
): Promise<number> {
  const archive = createArchive({ home });
  const all = await archive.list(onUnreadable);
  const archived = all.filter(({ ticket }) => !service || ticket.subject === service);
  if (service && archived.length === 0) screen.err(`the archive has no ticket of the service \`${service}\``);
  const scored = all.flatMap((record) => toScoredTicket(record) ?? []);
  const score = computeScore(scored, await archive.ratings.list(onUnreadable), service);
  const tickets = archived
    .toSorted((a, b) => a.closedAt.localeCompare(b.closedAt))
    .map(({ ticket: { subject, agent }, trail }) => ({ subject, agent, trail }));
  const rows = computeTrackRecords(tickets, bar / 100);
  if (json) {
    printJson(screen, 'trust', { bar, actions: rows, score });
    return EXIT.ok;
  }
  printScore(screen, score);
  if (rows.length === 0) screen.err('no ticket has proposed anything yet');
  printTable(screen, {
    heads: ['SERVICE', 'ACTION', 'VERIFIED', 'OVERRULED', 'FAILED', 'MIN RATE', 'ADVICE'],
    rows: rows.map(({ subject, action, right, changed, wrong, interval, advice, isChange }) => [
      ...[subject, action, right, changed, wrong, `${Math.round(100 * interval.low)} %`].map(String),
      isChange ? 'a typed change always needs approval' : ADVICE[advice],
    ]),
  });
  const earned = rows.filter(({ advice }) => advice === 'pre-approve');
  if (earned.length > 0)
    screen.err("to pre-approve these actions, add these lines under `preApproved` in the environment's policy:");
  for (const { action, agent, isPlaybook } of earned)
    screen.err(
      isPlaybook
        ? `  # ${action} is a playbook: copy the lines that pre-approve it from \`medic playbook show ${action}\``
        : `  - action: ${action}\n    agent: ${agent}\n    max: 1 per target per 1h`,
    );
  return EXIT.ok;
}
