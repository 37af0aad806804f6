import { randomUUID } from 'node:crypto';
import Anthropic from '@anthropic-ai/sdk';
import { loadModels } from '../../../src/config/models.js';
import type { BudgetPort } from '../../../src/domain/budget/reservation.js';
import type { ModelCall } from '../../../src/domain/diagnosis/next-step.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, formatFindingError, ok, unreachable } from '../../../src/domain/finding.js';
import { ticketId } from '../../../src/domain/ids.js';
import { fetchExternal } from '../../../src/host/proxy-fetch.js';
import { makePaidCall } from '../../../src/reasoner/claude/paid-call.js';
import { buildModelRequest } from '../../../src/reasoner/claude/request.js';
import { createSettler } from '../../../src/reasoner/claude/settling.js';
import { BudgetRefusal, ModelFailure } from '../../../src/reasoner/model-failure.js';
import { SUBJECT_TYPES } from '../../../subjects/registry.js';
import { type ContentFiles, contentFiles } from '../../config/content.js';
import { currentPrompt } from '../../worker/claude.js';
import { getSessionBudget } from '../instance-budget.js';
import { withSession } from '../session.js';

const CHECK = 'model';

/** Token limit for the test call. Any response is enough, whatever its content. */
const MAX_TOKENS = 1_000;
const TEST_PROMPT = 'This is a connection test, and there is no ticket. Call `escalate` with the word "ready".';

/**
 * Makes one paid call with the same tools, prompt and settings as a ticket, so that any API rejection shows up here.
 * The call counts against the home directory's budget.
 *
 * @param model - `null` selects the primary model in agents/models.yaml.
 */
export async function modelFinding(home: string, model: string | null): Promise<Finding> {
  if (!process.env.ANTHROPIC_API_KEY)
    return fix(CHECK, 'ANTHROPIC_API_KEY is not set, so Medic diagnoses with its built-in rules');
  const files = contentFiles();
  try {
    const { call, name } = await withSession({ home }, (session) =>
      makeTestCall({ model, files, budget: getSessionBudget(session, home) }),
    );
    return ok(CHECK, `${name} responded in ${(call.durationMs / 1_000).toFixed(1)} s, cost $${call.usd.toFixed(4)}`);
  } catch (error) {
    if (error instanceof ModelFailure && error.kind === 'retry') return unreachable(CHECK, error.message);
    if (error instanceof ModelFailure || error instanceof BudgetRefusal)
      return fix(
        CHECK,
        `${error.message}; until this error is fixed, tickets use the fallback model or the built-in rules`,
      );
    if (error instanceof MedicError) return fix(CHECK, formatFindingError(error));
    throw error;
  }
}

interface TestCallOptions {
  readonly model: string | null;
  readonly files: ContentFiles;
  readonly budget: BudgetPort;
}

async function makeTestCall({
  model,
  files,
  budget,
}: TestCallOptions): Promise<{ readonly name: string; readonly call: ModelCall }> {
  const subject = await SUBJECT_TYPES[0].describe();
  const [models, prompt] = await Promise.all([
    loadModels(files.modelsFile),
    currentPrompt({ files, subject, hosts: [] }),
  ]);
  const name = model ?? models.use;
  const calls: ModelCall[] = [];
  const message = await makePaidCall(
    {
      ...models,
      client: new Anthropic({ maxRetries: 0, timeout: models.callTimeoutMs, fetch: fetchExternal }),
      reserve: budget.reserve,
      settle: createSettler(budget),
      now: Date.now,
    },
    {
      request: buildModelRequest(
        { model: name, maxTokens: MAX_TOKENS, effort: models.effort },
        { prompt, room: 1, messages: [{ role: 'user', content: [{ type: 'text', text: TEST_PROMPT }] }] },
      ),
      payer: {
        id: `doctor-${randomUUID()}`,
        ticket: ticketId('doctor', Math.ceil(Date.now() / 1_000)),
        agent: 'doctor',
      },
      promptSha: prompt.sha256,
      signal: undefined,
      recordCall: (call) => calls.push(call),
    },
  );
  if (message.stop_reason === 'refusal') throw new ModelFailure('refusal', `${name} declined to answer`);
  return { name, call: calls[0] as ModelCall };
}
