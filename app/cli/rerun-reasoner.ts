import { join } from 'node:path';
import { isFileAgent, loadAgent } from '../../src/config/agent.js';
import { loadModels } from '../../src/config/models.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { MedicError } from '../../src/domain/errors.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { hashRulesVersion } from '../../src/reasoner/rules.js';
import { listOwnSecrets } from '../config/claude.js';
import { agentsFolder, type ContentFiles, contentFiles } from '../config/content.js';
import { rebuildReasonerParts } from '../replay/recorded-subject.js';
import type { Recording } from '../replay/whatif/recording.js';
import { createLiveClaude, currentPrompt } from '../worker/claude.js';
import type { WorkerSettings } from '../worker/settings.js';
import { type BudgetOwner, openInstanceBudget } from './instance-budget.js';
import type { Session } from './session.js';

export interface RerunReasonerOptions {
  readonly reasoner: WorkerSettings['reasoner'];
  readonly claude?: WorkerSettings['claude'];
  readonly home: string;
  /** The ticket that is replayed. The hosts and tools in the prompt are those of the deployment where it ran. */
  readonly recording: Recording;
  readonly session: Session;
  readonly evidence: EvidenceStore;
  /** Replacements for the files bundled with Medic, such as the system prompt. */
  readonly files?: Partial<ContentFiles>;
  /** Wraps the budget that pays for model calls, for example to add a spending cap. */
  readonly wrapBudget?: (budget: BudgetPort) => BudgetPort;
  /** The fallback for when no model is available or allowed. Defaults to the built-in rules. */
  readonly otherwise?: Reasoner;
}

export interface RerunReasoner {
  readonly reasoner: Reasoner;
  /** Hash of the prompt or rules, used to tell whether they have changed since the ticket was recorded. */
  readonly promptSha: string;
  /** The primary model, or `null` if no model is used. */
  readonly model: string | null;
  /** Number of attempts before an investigation round counts as failed. */
  readonly tries: number;
}

/** Uses the current prompt. Model calls are charged to the instance running in the home directory. */
export async function createRerunReasoner(options: RerunReasonerOptions): Promise<RerunReasoner> {
  const { reasoner: asked, claude, home, session, evidence, wrapBudget = (budget) => budget } = options;
  const { rules, rulesVersion, forPrompt } = await rebuildReasonerParts(options.recording, evidence);
  const promptSha = hashRulesVersion(rulesVersion);
  if (asked.kind !== 'claude') return { reasoner: rules, promptSha, model: null, tries: 1 };
  const files = { ...contentFiles(), ...options.files, agentFile: await chooseAgentFile(options) };
  const shared = { files, claude, ...forPrompt };
  const isQuestion = Boolean(options.recording.input.inquiry?.question);
  const [prompt, models] = await Promise.all([currentPrompt(shared, isQuestion), loadModels(files.modelsFile, claude)]);
  const reasoner = createLiveClaude({
    ...shared,
    model: asked.model ?? null,
    rules: options.otherwise ?? rules,
    promptFrom: 'today',
    evidence,
    budget: wrapBudget(getBudgetPort(session, { home, claude })),
    secrets: await listOwnSecrets(claude, process.env),
    now: Date.now,
  });
  return { reasoner, promptSha: prompt.sha256, model: asked.model ?? models.use, tries: models.triesEach };
}

/** `files.agentFile` overrides the bundled file only if both define the same agent. */
async function chooseAgentFile({ recording, files }: RerunReasonerOptions): Promise<string> {
  const bundled = getBundledAgentFile(recording.input.admission.agent);
  if (files?.agentFile === undefined) return bundled;
  const { name } = await loadAgent(files.agentFile);
  return getBundledAgentFile(name) === bundled ? files.agentFile : bundled;
}

const getBundledAgentFile = (agent: string): string =>
  isFileAgent(agent) ? join(agentsFolder(), `${agent}.md`) : contentFiles().agentFile;

/** If no instance is running, paid calls are refused. */
function getBudgetPort({ client, why }: Session, owner: BudgetOwner): BudgetPort {
  if (client === null) {
    const refuse = () =>
      Promise.reject(
        new MedicError(
          'MEDIC_INSTANCE_NOT_RUNNING',
          `cannot make a paid model call, because the Medic instance in ${owner.home} is not available to check the budget: ${why}`,
        ),
      );
    return { reserve: refuse, settle: refuse };
  }
  return openInstanceBudget(owner, client).port;
}
