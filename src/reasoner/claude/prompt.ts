import { createHash } from 'node:crypto';
import type { TextBlockParam, Tool } from '@anthropic-ai/sdk/resources/messages';
import type { Agent } from '../../domain/agents/agent.js';
import type { Catalogue } from './catalogue.js';
import { createToolbox, type Toolbox } from './tools.js';

/** A prompt stored in its own file, with a version that increases with every change. */
export interface PromptFile {
  readonly name: string;
  readonly version: number;
  readonly text: string;
}

/** The request prefix that is identical in every call, so that it can be cached. */
export interface Prompt {
  readonly toolbox: Toolbox;
  readonly tools: readonly Tool[];
  readonly system: readonly TextBlockParam[];
  /** Canonical text of the tools and system prompt. Its hash identifies the prompt in workflow histories. */
  readonly text: string;
  readonly sha256: string;
  /** Versions of the prompt's parts, such as `system@1 on-call-triage@2`. */
  readonly version: string;
}

/**
 * Builds the prompt from its most stable to its least stable part: tools, system text, subject description and the
 * agent's runbook.
 */
export function buildPrompt({
  system,
  agent,
  catalogue,
}: {
  readonly system: PromptFile;
  readonly agent: Agent;
  readonly catalogue: Catalogue;
}): Prompt {
  const toolbox = createToolbox(catalogue);
  const parts = [
    system.text,
    `# The monitored system\n\n${catalogue.context}\n\n${formatCatalogue(catalogue)}`,
    agent.runbook,
  ];
  const text = JSON.stringify({ tools: toolbox.definitions, system: parts }, null, 1);
  return {
    toolbox,
    tools: toolbox.definitions,
    system: toSystemBlocks(parts),
    text,
    sha256: createHash('sha256').update(text).digest('hex'),
    version: `${system.name}@${system.version} ${agent.name}@${agent.version}`,
  };
}

/** Converts the system prompt to the API format, with a cache breakpoint at its end. */
export const toSystemBlocks = (parts: readonly string[]): TextBlockParam[] =>
  parts.map((text, i) => ({
    type: 'text',
    text,
    ...(i === parts.length - 1 ? { cache_control: { type: 'ephemeral' } } : {}),
  }));

/** A selection of the programs that the policy treats as read-only. A host may lack some of them. */
const READ_ONLY_PROGRAMS = 'cat, head, tail, grep, cut, sort, wc, ls, stat, df, du, ps, free, uptime, ss, jq';

function describeHostQueries(programs: readonly string[]): string {
  const allowedCommands = [
    ...programs.map((program) => `\`${program}\``),
    `read-only commands (${READ_ONLY_PROGRAMS})`,
  ].join(', ');
  return `To query a host, use: ${allowedCommands}. Pipes are allowed. Commands must not write, wait or need a password.`;
}

function formatCatalogue({ causes, upstream, actions, hosts, apis, programs }: Catalogue): string {
  return [
    'Causes (`class`), each with a `target`:',
    ...causes.map((cause) => `- ${cause.class}: ${cause.title}`),
    '- other: none of the above; you can report it to a person, but cannot propose a repair for it',
    ...(upstream.length > 0 ? [`Upstream causes that can look like a lack of capacity: ${upstream.join(', ')}.`] : []),
    '',
    'Catalogue actions that you may propose:',
    ...actions.map(
      ({ name, cures, capacity }) =>
        `- ${name}: fixes ${cures.join(', ')}${capacity ? '; changes capacity, so rule out upstream causes first' : ''}`,
    ),
    '',
    `Hosts: ${hosts.join(', ') || 'none can be queried'}. APIs: ${apis.join(', ')} (GET only).`,
    ...(hosts.length > 0 ? [describeHostQueries(programs)] : []),
  ].join('\n');
}
