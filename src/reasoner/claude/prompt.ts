import { createHash } from 'node:crypto';
import type { TextBlockParam, Tool } from '@anthropic-ai/sdk/resources/messages';
import type { PromptFile } from '../../config/prompt.js';
import type { Agent } from '../../domain/agents/agent.js';
import { SOURCE_HOST } from '../../policy/readers/git.js';
import { type Catalogue, listCauseNames, REACHES } from './catalogue.js';
import { describeCatalogue } from './catalogue-text.js';
import { holds, type Passage, splitPassages } from './passages.js';
import { hasNeighbours } from './tool-fields.js';
import { createToolbox, type Task, type Toolbox } from './tools.js';
import { TOPICS } from './topics.js';

/** The request prefix that is identical in every call, so that it can be cached. */
export interface Prompt {
  readonly catalogue: Catalogue;
  readonly toolbox: Toolbox;
  readonly tools: readonly Tool[];
  readonly system: readonly TextBlockParam[];
  /** Canonical text of the tools, the system prompt and the guides. Its hash identifies the prompt in workflow histories. */
  readonly text: string;
  readonly sha256: string;
  /** Versions of the prompt's parts, such as `system@1 on-call-triage@2`. */
  readonly version: string;
  /** Returns the passages that only some tickets need. They are sent in a turn, so that the prefix stays the same. */
  listGuides(topics: readonly string[]): readonly string[];
}

export interface PromptSources {
  readonly system: PromptFile;
  readonly agent: Agent;
  readonly catalogue: Catalogue;
  readonly additions?: string;
  readonly isQuestion?: boolean;
}

const TASK_WORDS: Readonly<Record<Task, readonly string[]>> = {
  question: ['question'],
  diagnosis: ['ticket'],
  repair: ['ticket', 'repair'],
};

/** The parts that change least come first, to help prompt caching. */
export function buildPrompt({ system, agent, catalogue, additions = '', isQuestion = false }: PromptSources): Prompt {
  const task = isQuestion ? 'question' : canRepair(catalogue) ? 'repair' : 'diagnosis';
  const toolbox = createToolbox(catalogue, task);
  const subjects = [...TOPICS, ...listCauseNames(catalogue)];
  const knownWords = new Set([...Object.values(TASK_WORDS).flat(), ...REACHES, ...subjects]);
  const always = new Set([...TASK_WORDS[task], ...(task === 'repair' ? catalogue.reaches : [])]);
  const possible = new Set([...always, ...subjects, ...(task === 'repair' ? REACHES : [])]);

  const split = (text: string) => splitPassages(text, knownWords);
  const sections = [
    split(system.text),
    [...split(`# The monitored system\n\n${catalogue.context}\n\n`), ...describeCatalogue(catalogue)],
    split(agent.runbook),
    split(additions && `# Instructions from the team that runs this system\n\n${additions}`),
  ];
  const parts = sections.map((passages) => join(passages.filter(({ when }) => holds(when, always)))).filter(Boolean);
  const guides = sections.flat().filter(({ when }) => !holds(when, always) && holds(when, possible));
  const text = JSON.stringify({ tools: toolbox.definitions, system: parts, guides: join(guides) }, null, 1);
  return {
    catalogue,
    toolbox,
    tools: toolbox.definitions,
    system: toSystemBlocks(parts),
    text,
    sha256: hashText(text),
    version: `${system.name}@${system.version} ${agent.name}@${agent.version}${additions ? ` additions@${hashText(additions).slice(0, 8)}` : ''}`,
    listGuides(topics) {
      const words = new Set([...always, ...topics]);
      return guides.filter(({ when }) => holds(when, words)).map((guide) => guide.text.trim());
    },
  };
}

const canRepair = (catalogue: Catalogue): boolean =>
  catalogue.reaches.length + catalogue.actions.length > 0 ||
  catalogue.hosts.includes(SOURCE_HOST) ||
  hasNeighbours(catalogue);

const join = (passages: readonly Passage[]): string =>
  passages
    .map(({ text }) => text)
    .join('')
    .replace(/\n{3,}/g, '\n\n')
    .trim();

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex');

export const toSystemBlocks = (parts: readonly string[]): TextBlockParam[] =>
  parts.map((text, i) => ({
    type: 'text',
    text,
    ...(i === parts.length - 1 ? { cache_control: { type: 'ephemeral' } } : {}),
  }));
