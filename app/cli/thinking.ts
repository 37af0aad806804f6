import { loadModels } from '../../src/config/models.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { MedicError } from '../../src/domain/errors.js';
import { ownSecrets } from '../../src/evidence/own-secrets.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import { createRulesReasoner, rulesSha } from '../../src/reasoner/rules.js';
import { type ContentFiles, contentFiles } from '../config/content.js';
import { rebuildSubject } from '../replay/recorded-subject.js';
import type { Recording } from '../replay/whatif/recording.js';
import { createLiveClaude, currentPrompt } from '../worker/claude.js';
import type { WorkerSettings } from '../worker/settings.js';
import { budgetOfHome } from './instance-budget.js';
import type { Session } from './session.js';

export interface ThinkingOptions {
  readonly reasoner: WorkerSettings['reasoner'];
  readonly home: string;
  /** The ticket that is replayed. Its deployment decides the hosts and tools in the prompt. */
  readonly recording: Recording;
  readonly session: Session;
  readonly evidence: EvidenceStore;
  /** Other files than those that this package ships. */
  readonly files?: Partial<ContentFiles>;
  /** Stands between the thinking and the budget of the instance. */
  readonly guard?: (budget: BudgetPort) => BudgetPort;
  /** Thinks when no model can or may; default: the rules. */
  readonly otherwise?: Reasoner;
}

/** Who thinks recorded turns again, outside of any worker. */
export interface Thinking {
  readonly reasoner: Reasoner;
  /** Hash of the prompt or of the rules: a turn that was thought with it would be thought the same. */
  readonly promptSha: string;
  /** The model that is asked first; `null`: none is. */
  readonly model: string | null;
  /** Tries of one turn before it counts as failed. */
  readonly tries: number;
}

/** Rules, or Claude with the prompt of the moment, paid from the budget of the instance that runs on the home. */
export async function thinkingOf(options: ThinkingOptions): Promise<Thinking> {
  const { reasoner: asked, home, session, evidence, guard = (budget) => budget } = options;
  const { forRules: subject, forPrompt } = await rebuildSubject(options.recording, evidence);
  const rules = createRulesReasoner(subject);
  const promptSha = rulesSha(subject.rulesVersion);
  if (asked.kind !== 'claude') return { reasoner: rules, promptSha, model: null, tries: 1 };
  const files = { ...contentFiles(), ...options.files };
  const shared = { files, ...forPrompt };
  const [prompt, models] = await Promise.all([currentPrompt(shared), loadModels(files.modelsFile)]);
  const reasoner = createLiveClaude({
    ...shared,
    model: asked.model ?? null,
    rules: options.otherwise ?? rules,
    promptFrom: 'today',
    evidence,
    budget: guard(budgetOf(session, home)),
    secrets: ownSecrets(process.env),
    now: Date.now,
  });
  return { reasoner, promptSha: prompt.sha256, model: asked.model ?? models.use, tries: models.triesEach };
}

/** Paid calls are reserved with the running instance; without one only what is free can be told. */
function budgetOf({ client, why }: Session, home: string): BudgetPort {
  if (client === null) {
    const refuse = () =>
      Promise.reject(new MedicError('MEDIC_INSTANCE_NOT_RUNNING', `a paid call needs the budget of ${home}: ${why}`));
    return { reserve: refuse, settle: refuse };
  }
  return budgetOfHome(home, client).port;
}
