import Anthropic from '@anthropic-ai/sdk';
import { loadAgent } from '../../src/config/agent.js';
import { loadModels, type Models } from '../../src/config/models.js';
import { loadPrompt } from '../../src/config/prompt.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { redact } from '../../src/domain/text/redact.js';
import type { PromptInputs } from '../../src/domain/ticket/ticket.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { fetchExternal } from '../../src/host/proxy-fetch.js';
import { type Cooldown, createReasonerChain } from '../../src/reasoner/chain.js';
import type { Catalogue } from '../../src/reasoner/claude/catalogue.js';
import { type ClaudeDeps, createClaudeReasoner } from '../../src/reasoner/claude/claude.js';
import { buildPrompt, type Prompt } from '../../src/reasoner/claude/prompt.js';
import { createSettler } from '../../src/reasoner/claude/settling.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { listActionsInScope } from '../../src/subject/agent-scope.js';
import type { Subject } from '../../src/subject/protocol.js';
import type { ContentFiles } from '../config/content.js';

export interface LiveClaudeDeps {
  /** Overrides the model named in the models file. `null` uses the file's model. */
  readonly model: string | null;
  readonly files: Pick<ContentFiles, 'modelsFile' | 'systemPromptFile' | 'agentFile'>;
  readonly subject: Pick<
    Subject<never>,
    'name' | 'causes' | 'upstream' | 'actions' | 'adminCalls' | 'exampleHostCommands' | 'tools' | 'promptContext'
  > &
    Partial<Pick<PromptInputs, 'playbooks'>>;
  readonly hosts: readonly string[];
  readonly rules: Reasoner;
  /**
   * Source of the prompt, as described in `ClaudeDeps`.
   *
   * @default 'conversation'
   */
  readonly promptFrom?: ClaudeDeps['promptFrom'];
  readonly evidence: EvidenceStore;
  readonly budget: BudgetPort;
  /** Secret values to redact wherever they appear. */
  readonly secrets: readonly string[];
  readonly now: () => number;
}

/**
 * Creates a Claude reasoner that reloads the models, prices and agent scope on every call, so a change takes effect on
 * the next call. A changed prompt applies from the next ticket, because a conversation keeps its original prompt.
 *
 * The API key and URL come from ANTHROPIC_API_KEY and ANTHROPIC_BASE_URL.
 */
export function createLiveClaude(deps: LiveClaudeDeps): Reasoner {
  const resting = new Map<string, Cooldown>();
  const settle = createSettler(deps.budget);
  return {
    name: 'claude',
    async reason(reasonerInput, tools) {
      const [models, prompt] = await Promise.all([loadModels(deps.files.modelsFile), currentPrompt(deps)]);
      const client = new Anthropic({ maxRetries: 0, timeout: models.callTimeoutMs, fetch: fetchExternal });
      const claude = (model: string) =>
        createClaudeReasoner({
          ...models,
          client,
          model,
          prompt,
          promptFrom: deps.promptFrom ?? 'conversation',
          settle,
          reserve: deps.budget.reserve,
          evidence: deps.evidence,
          redact: (text) => redact(text, { known: deps.secrets }).text,
          now: deps.now,
        });
      const chain = createReasonerChain({
        models: listModelsToTry(models, deps.model).map(claude),
        rules: deps.rules,
        triesEach: models.triesEach,
        resting,
        now: deps.now,
      });
      return chain.reason(reasonerInput, tools);
    },
  };
}

function listModelsToTry({ use, fallback }: Models, requested: string | null): string[] {
  const all = [requested ?? use, ...(fallback === null ? [] : [fallback])];
  return [...new Set(all)];
}

/** Builds the prompt from the current contents of its files. */
export async function currentPrompt(deps: Pick<LiveClaudeDeps, 'files' | 'subject' | 'hosts'>): Promise<Prompt> {
  const [system, agent] = await Promise.all([loadPrompt(deps.files.systemPromptFile), loadAgent(deps.files.agentFile)]);
  return buildPrompt({ system, agent, catalogue: buildCatalogue(deps, agent) });
}

function buildCatalogue({ subject, hosts }: Pick<LiveClaudeDeps, 'subject' | 'hosts'>, agent: Agent): Catalogue {
  const actionsInScope = listActionsInScope(agent, subject);
  return {
    causes: subject.causes.map(({ class: name, title }) => ({ class: name, title })),
    upstream: subject.upstream ?? [],
    actions: [
      ...(subject.playbooks ?? []).map(({ name, cures }) => ({ name, cures, capacity: false })),
      ...subject.actions
        .filter(({ name }) => actionsInScope.includes(name))
        .map(({ name, cures, capacity }) => ({ name, cures, capacity: capacity !== undefined })),
    ],
    adminCalls: subject.adminCalls ?? [],
    hosts,
    apis: [...agent.looks.apis, ...(subject.tools ?? [])],
    programs: [...new Set([...(subject.exampleHostCommands?.() ?? []), ...agent.looks.programs])],
    context: subject.promptContext,
  };
}
