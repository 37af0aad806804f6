import type { Message } from '@anthropic-ai/sdk/resources/messages';
import { RejectedRequest } from '../model-failure.js';
import { findMentionedFeatures, type OptionalFeature } from './optional-features.js';
import { makePaidCall, type PaidCall, type PaidCallDeps } from './paid-call.js';
import { buildModelRequest, type RequestInput, type RequestSettings } from './request.js';

export interface ModelCallDeps extends PaidCallDeps, RequestSettings {
  /** The features that the platform has rejected for this model. Later calls leave them out. */
  readonly rejectedFeatures: Set<OptionalFeature>;
}

export interface ModelCallInput extends Omit<RequestInput, 'without'>, Omit<PaidCall, 'request' | 'payer'> {
  /** Returns a new ID for the next model call, with the ticket and agent that the call is charged to. */
  readonly getPayer: () => PaidCall['payer'];
}

/**
 * Requests one response from the model. If the platform rejects an optional feature, the request is sent again without
 * that feature. The rejected request is not billed. Throws the same errors as `makePaidCall`.
 */
export async function callModel(deps: ModelCallDeps, input: ModelCallInput): Promise<Message> {
  const without = [...deps.platform.disabledFeatures, ...deps.rejectedFeatures];
  const request = buildModelRequest(deps, { ...input, without });
  try {
    return await makePaidCall(deps, { ...input, request, payer: input.getPayer() });
  } catch (error) {
    if (!(error instanceof RejectedRequest)) throw error;
    const rejected = findMentionedFeatures(error.reason).filter((feature) => !without.includes(feature));
    if (rejected.length === 0) throw error;
    for (const feature of rejected) deps.rejectedFeatures.add(feature);
    input.addNote(`${deps.model} continues without ${rejected.join(' and ')}, which the platform rejected`);
    return callModel(deps, input);
  }
}
