import type Anthropic from '@anthropic-ai/sdk';
import { APIConnectionTimeoutError } from '@anthropic-ai/sdk';
import type { Message, MessageCreateParamsNonStreaming } from '@anthropic-ai/sdk/resources/messages';
import { MICROS_PER_USD } from '../../domain/budget/money.js';
import type { BudgetPort, Reservation, Settlement } from '../../domain/budget/reservation.js';
import type { ModelCall, TokenCounts } from '../../domain/diagnosis/next-step.js';
import { MedicError } from '../../domain/errors.js';
import { BudgetRefusal, ModelFailure } from '../model-failure.js';
import { classifyCallFailure } from './failures.js';
import { computeCostMicros, estimateWorstCaseMicros, getPriceAt, type PriceTable } from './prices.js';

export interface PaidCallDeps {
  readonly client: Anthropic;
  readonly reserve: BudgetPort['reserve'];
  /** Reports the final cost of a call to the budget. Never throws. See `createSettler`. */
  readonly settle: (settlement: Settlement) => Promise<void>;
  readonly prices: PriceTable;
  readonly stream: boolean;
  /** Timeout for one call, from its start to the end of the response. */
  readonly callTimeoutMs: number;
  readonly now: () => number;
}

export interface PaidCall {
  readonly request: MessageCreateParamsNonStreaming;
  /**
   * Identifies the call, and the ticket and agent that it is charged to. These are the budget reservation's fields,
   * except for the amount and the model.
   */
  readonly payer: Omit<Reservation, 'micros' | 'model'>;
  readonly promptSha: string;
  readonly signal: AbortSignal | undefined;
  /** Receives the record of the call, even if it failed. */
  readonly recordCall: (call: ModelCall) => void;
}

const NO_TOKENS: TokenCounts = { input: 0, output: 0, cacheRead: 0, cacheWrite: 0 };

/**
 * Makes one Messages API call, reserving its worst-case cost beforehand and settling its actual cost afterwards.
 * Nothing is sent without a reservation, and every reservation is settled. A rejected call releases its reservation. A
 * call whose response was lost is charged in full.
 *
 * @throws BudgetRefusal if a ceiling forbids the call.
 * @throws ModelFailure if there is no usable response.
 */
export async function makePaidCall(deps: PaidCallDeps, call: PaidCall): Promise<Message> {
  const { request, payer } = call;
  const began = deps.now();
  const price = getPriceAt(deps.prices, request.model, began);
  if (!price)
    throw new ModelFailure('final', `agents/models.yaml has no price for ${request.model} that is valid today`);
  const requestBytes = Buffer.byteLength(JSON.stringify(request));
  const micros = estimateWorstCaseMicros({ requestBytes, maxTokens: request.max_tokens }, price);
  const answer = await deps.reserve({ ...payer, model: request.model, micros }).catch(nullIfBudgetUnreachable);
  if (answer === null) {
    // The budget did not respond, but may still have granted the reservation. Release it, since no request was sent to
    // the model.
    await deps.settle({ id: payer.id, outcome: { kind: 'released', why: 'the budget workflow did not respond' } });
    throw new BudgetRefusal('spending is blocked: the budget workflow is not responding');
  }
  if (!answer.granted) throw new BudgetRefusal(answer.reason);

  const over = async (outcome: Settlement['outcome'], part: Pick<ModelCall, 'requestId' | 'tokens' | 'stop'>) => {
    await deps.settle({ id: payer.id, outcome });
    call.recordCall({
      model: request.model,
      pricesOf: price.from,
      promptSha: call.promptSha,
      durationMs: deps.now() - began,
      usd: getChargedMicros(outcome, micros) / MICROS_PER_USD,
      ...part,
    });
  };
  const sent = await send(deps, call).then(
    (message) => ({ message }),
    (error: unknown) => ({ error }),
  );
  if ('error' in sent) {
    const { failure, owed } = classifyCallFailure(sent.error, request.model);
    await over(owed, { requestId: null, tokens: NO_TOKENS, stop: null });
    throw failure;
  }
  const { message } = sent;
  const tokens = getTokenCounts(message);
  const part = { requestId: message._request_id ?? null, tokens, stop: message.stop_reason };
  await over({ kind: 'used', micros: computeCostMicros(tokens, price) }, part);
  return message;
}

/**
 * Returns `null` if the budget is unreachable, in which case nothing may be spent. Other errors, such as an invalid
 * budget file, are rethrown for an operator to fix.
 */
function nullIfBudgetUnreachable(error: unknown): null {
  if (error instanceof MedicError && error.code === 'MEDIC_BUDGET_UNREACHABLE') return null;
  throw error;
}

/** Returns the amount charged for a settled call, in millionths of a dollar. */
function getChargedMicros(outcome: Settlement['outcome'], reserved: number): number {
  switch (outcome.kind) {
    case 'used':
      return outcome.micros;
    case 'released':
      return 0;
    case 'unknown':
      return reserved;
  }
}

type MessageWithRequestId = Message & { readonly _request_id?: string | null };

/**
 * Sends the request with a timeout on the whole response. The client's own timeout covers only the wait for the first
 * byte.
 */
async function send(deps: PaidCallDeps, { request, signal }: PaidCall): Promise<MessageWithRequestId> {
  const late = AbortSignal.timeout(deps.callTimeoutMs);
  try {
    return await requestMessage(deps, request, signal ? AbortSignal.any([signal, late]) : late);
  } catch (error) {
    throw late.aborted && !signal?.aborted ? new APIConnectionTimeoutError() : error;
  }
}

/** Sends the request once. Retries are left to Temporal, so the client is created with `maxRetries: 0`. */
async function requestMessage(
  { client, stream }: PaidCallDeps,
  request: MessageCreateParamsNonStreaming,
  signal: AbortSignal,
): Promise<MessageWithRequestId> {
  if (!stream) return client.messages.create(request, { signal });
  const running = client.messages.stream(request, { signal });
  const message = await running.finalMessage();
  return { ...message, _request_id: running.request_id ?? null };
}

function getTokenCounts({ usage }: Message): TokenCounts {
  return {
    input: usage.input_tokens,
    output: usage.output_tokens,
    cacheRead: usage.cache_read_input_tokens ?? 0,
    cacheWrite: usage.cache_creation_input_tokens ?? 0,
  };
}
