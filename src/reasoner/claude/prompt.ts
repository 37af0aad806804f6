import { createHash } from 'node:crypto';
import type { TextBlockParam, Tool } from '@anthropic-ai/sdk/resources/messages';
import type { PromptFile } from '../../config/prompt.js';
import type { Agent } from '../../domain/agents/agent.js';
import { DIFF_API } from '../../domain/drift/comparison.js';
import { SOURCE_HOST } from '../../policy/readers/git.js';
import { groupBy } from '../../util/group-by.js';
import type { Catalogue } from './catalogue.js';
import { createToolbox, type Toolbox } from './tools.js';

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
  /** The passages about hosts, if they were left out because the service has none. A neighbour may have some. */
  readonly hostGuide: string;
}

const HOST_PASSAGE = /<!-- hosts -->\n(.*?)<!-- end -->\n?/gs;

/** The parts that change least come first, to help prompt caching. */
export function buildPrompt({
  system,
  agent,
  catalogue,
  additions = '',
}: {
  readonly system: PromptFile;
  readonly agent: Agent;
  readonly catalogue: Catalogue;
  readonly additions?: string;
}): Prompt {
  const toolbox = createToolbox(catalogue);
  const hasHosts = catalogue.hosts.some((host) => host !== SOURCE_HOST);
  const adapt = (text: string) => text.replace(HOST_PASSAGE, hasHosts ? '$1' : '');
  const omitted = hasHosts ? [] : [...`${system.text}${agent.runbook}`.matchAll(HOST_PASSAGE)];
  const parts = [
    adapt(system.text),
    `# The monitored system\n\n${catalogue.context}\n\n${formatCatalogue(catalogue)}`,
    adapt(agent.runbook),
    ...(additions ? [`# Instructions from the team that runs this system\n\n${additions}`] : []),
  ];
  const text = JSON.stringify({ tools: toolbox.definitions, system: parts }, null, 1);
  return {
    toolbox,
    tools: toolbox.definitions,
    system: toSystemBlocks(parts),
    hostGuide: omitted.map(([, passage]) => passage).join(''),
    text,
    sha256: hashText(text),
    version: `${system.name}@${system.version} ${agent.name}@${agent.version}${additions ? ` additions@${hashText(additions).slice(0, 8)}` : ''}`,
  };
}

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex');

export const toSystemBlocks = (parts: readonly string[]): TextBlockParam[] =>
  parts.map((text, i) => ({
    type: 'text',
    text,
    ...(i === parts.length - 1 ? { cache_control: { type: 'ephemeral' } } : {}),
  }));

/** A selection of the programs that the policy treats as read-only. A host may lack some of them. */
const READ_ONLY_PROGRAMS =
  'cat head tail grep cut sort wc diff test ls stat find namei readlink lsattr df du findmnt lslocks ps id free uptime dmesg sysctl ss ip tc jq';

const DIFF_QUERIES = `On the API ${DIFF_API}, /nodes/NODE compares any node with its healthy snapshot and peers. "/nodes/NODE?fact=KIND NAME" rereads one difference and says differs or same. With faultWhen contains "differs", it is the best probe for an exact restore. If you leave other edits in a file, probe the line instead.`;

function formatCatalogue({ causes, upstream, actions, adminCalls = [], hosts, apis, programs }: Catalogue): string {
  const named = causes.filter(({ title }) => title === undefined).map((cause) => cause.class);
  const examples = programs.map((program) => `\`${program}\`, `).join('');
  return [
    'Listed causes:',
    ...causes.flatMap((cause) => (cause.title === undefined ? [] : `${cause.class}: ${cause.title}`)),
    'other: unknown, so nothing can be proposed',
    ...(named.length > 0 ? [`Also, named after their checks: ${named.join(' ')}`] : []),
    ...(upstream.length > 0 ? [`Upstream causes: ${upstream.join(' ')}`] : []),
    ...(actions.length > 0 ? ['', 'Actions, and the causes that they fix:', ...formatActions(actions)] : []),
    ...adminCalls.map(({ name, description }) => `admin-call ${name}: ${description}`),
    '',
    hosts.length > 0
      ? `Query a host with ${examples}${READ_ONLY_PROGRAMS}. Pipes and semicolons work. Never write or wait.`
      : 'No host can be queried.',
    ...(apis.includes(DIFF_API) ? [DIFF_QUERIES] : []),
  ].join('\n');
}

/** Actions that fix the same causes share a line. */
function formatActions(actions: Catalogue['actions']): string[] {
  const groups = groupBy(actions, ({ name, cures, capacity }) => {
    const fixes = cures.join() === name ? 'the cause of the same name' : cures.join(' ');
    return capacity ? `${fixes} (changes capacity)` : fixes;
  });
  return [...groups].map(
    ([fixes, group]) => `${group.map(({ name, title }) => (title ? `${name} (${title})` : name)).join(' ')}: ${fixes}`,
  );
}
