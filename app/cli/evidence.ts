import { resolve } from 'node:path';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { describeAnsweredCall } from '../../src/domain/diagnosis/query.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { type FullEvidence, listEvidence, openEvidenceSources, readFullEvidence } from '../client/evidence.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';
import { printTable } from './table.js';

export interface EvidenceOptions extends CliOptions {
  /** The evidence to print, such as `e12` or `12`. If omitted, the ticket's evidence is listed. */
  readonly id?: string;
}

export const runEvidenceCommand = (text: string, { home, json, id }: EvidenceOptions, screen: Screen) =>
  withSession({ home, screen }, async ({ repository: tickets }) => {
    const ticket = await tickets.resolve(text);
    const sources = openEvidenceSources(tickets, resolve(home));
    if (id === undefined) {
      const evidence = await listEvidence(sources, ticket);
      if (json) printJson(screen, 'evidence-list', evidence);
      else if (evidence.length === 0) screen.err(`${ticket} has no evidence yet`);
      else printEvidenceList(evidence, screen);
      return EXIT.ok;
    }
    const full = await readFullEvidence(sources, ticket, id);
    if (json) printJson(screen, 'evidence', { ticket, ...full.evidence, text: full.text });
    else printEvidence(full, screen);
    return EXIT.ok;
  });

/** Only the stored output goes to stdout, so that it can be piped or saved for `whatif --set`. */
function printEvidence({ evidence, text }: FullEvidence, screen: Screen): void {
  const { id, at, bytes, failure, line } = evidence;
  screen.err(`${id} ${describeSource(evidence)}`);
  screen.err(`at ${at}, ${bytes} bytes: ${failure ?? line}`);
  if (text !== '') screen.out(text.replace(/\n$/, ''));
  if (text.length > screen.columns && /^[{[].*\n?$/.test(text) && parseJsonOrUndefined(text) !== undefined)
    screen.err('This is one line of JSON, as it was stored. To indent it, add `| jq .`');
}

const printEvidenceList = (evidence: readonly Evidence[], screen: Screen): void =>
  printTable(screen, {
    heads: ['ID', 'TIME', 'QUERY', 'RESULT'],
    rows: evidence.map((each) => [each.id, each.at, describeSource(each), each.failure ?? each.line]),
    cut: ['QUERY'],
  });

function describeSource({ call, host, service }: Evidence): string {
  if (call) return describeAnsweredCall(call, service);
  return host === 'picture' ? 'cluster state' : host;
}
