import * as z from 'zod';
import { parseQuery } from '../../../src/domain/diagnosis/query.js';
import { MedicError } from '../../../src/domain/errors.js';
import { formatEvidenceLine } from '../../../src/domain/render/narrative.js';
import { markUntrusted } from '../../../src/reasoner/claude/untrusted.js';
import type { Inquiry } from '../../ask/inquiry.js';
import { EXIT } from '../exit-codes.js';
import { resolveSubject } from '../resolve-subject.js';
import { type ToolOptions, tool } from './tool.js';

/** Imports the session code on first use, so that an assistant gets the tool list without waiting for it. */
async function runInquiry(options: ToolOptions, useInquiry: (inquiry: Inquiry) => Promise<number>): Promise<number> {
  const { withInquiry } = await import('../../ask/inquiry.js');
  return withInquiry(options, useInquiry);
}

const Subject = z.string().max(40).optional().describe('Service name; optional if there is only one');

export const QUERY_TOOLS = [
  tool({
    name: 'ask',
    title: 'Ask a question',
    description:
      'Answers `why is tikv-2 slow?` with a diagnosis and the queries behind it, and `is it safe to restart tikv-1?` with a quorum check. Also lists open tickets. Uses built-in rules, which understand only these two kinds of question. Takes up to a minute.',
    input: { subject: Subject, question: z.string().min(1).max(1_000) },
    async run({ subject, question }, { home, configFile, screen }) {
      const { ask } = await import('../ask.js');
      return ask(question, { home, config: configFile ?? undefined, subject, reasoner: { kind: 'rules' } }, screen);
    },
  }),
  tool({
    name: 'cluster_state',
    title: 'Service state',
    description: 'Shows the current state of a service and its failing health checks.',
    input: { subject: Subject },
    run: ({ subject }, options) => runInquiry(options, (inquiry) => printClusterState(inquiry, subject, options)),
  }),
  tool({
    name: 'query',
    title: 'Read-only query',
    description:
      'Queries a host or API of a service, in the format that tickets use: `kv-1$ df -h /data` or `pd GET /pd/api/v1/stores`. Anything that policy does not classify as read-only is refused.',
    input: { subject: Subject, query: z.string().min(1).max(2_000) },
    run: ({ subject, query }, options) =>
      runInquiry(options, (inquiry) => printQueryResult(inquiry, subject, query, options)),
  }),
];

async function printClusterState(
  inquiry: Inquiry,
  requestedSubject: string | undefined,
  { screen }: ToolOptions,
): Promise<number> {
  const subject = resolveSubject(inquiry, requestedSubject);
  const { lines, broken, unknown } = await inquiry.observeState(subject);
  for (const line of [subject, ...lines]) screen.out(line);
  for (const { severity, message } of broken) screen.out(`broken: ${message} (${severity})`);
  if (unknown.length > 0) screen.out(`could not be checked: ${unknown.join(', ')}`);
  return EXIT.ok;
}

async function printQueryResult(
  inquiry: Inquiry,
  subject: string | undefined,
  query: string,
  { screen }: ToolOptions,
): Promise<number> {
  const [prefix = '', service] = /^\s*\[([\w.-]+)\] /.exec(query) ?? [];
  const call = parseQuery(query.slice(prefix.length));
  if (!call) throw new MedicError('MEDIC_USAGE', '`query` must have the form `HOST$ COMMAND` or `API GET /PATH`');
  const found = await inquiry.query(resolveSubject(inquiry, subject), { ...call, ...(service && { service }) });
  screen.out(formatEvidenceLine(found));
  if (found.exit === null) return EXIT.failure;
  screen.out(markUntrusted(await inquiry.evidence.get(found.sha256), found.id));
  return EXIT.ok;
}
