import type {
  ContentBlockParam,
  MessageCreateParamsNonStreaming,
  MessageParam,
} from '@anthropic-ai/sdk/resources/messages';
import { type Effort, getModelCapabilities } from './model-capabilities.js';
import type { Prompt } from './prompt.js';

export interface RequestSettings {
  readonly model: string;
  /** Usual token limit for one response, including thinking. */
  readonly maxTokens: number;
  /**
   * The effort level to request. The model's default is used if this is `null` or the model does not support the level.
   */
  readonly effort: Effort | null;
}

export interface RequestInput {
  readonly prompt: Pick<Prompt, 'tools' | 'system'>;
  readonly messages: readonly MessageParam[];
  /** Multiplier for the usual token limit of a response. */
  readonly room: number;
}

/** Builds a request with the parameters that the model accepts. */
export function buildModelRequest(
  { model, maxTokens, effort }: RequestSettings,
  { prompt, messages, room }: RequestInput,
): MessageCreateParamsNonStreaming {
  const form = getModelCapabilities(model);
  return {
    model,
    max_tokens: Math.min(maxTokens * room, form.maxOutput),
    tools: [...prompt.tools],
    tool_choice: { type: form.toolChoice },
    ...(effort !== null && form.efforts.includes(effort) ? { output_config: { effort } } : {}),
    system: [...prompt.system],
    messages: addCacheBreakpoint(messages),
  };
}

/**
 * Sets a cache breakpoint at the end of the conversation, so that the next call, even in the next turn, reads this
 * prefix from the cache.
 */
function addCacheBreakpoint(messages: readonly MessageParam[]): MessageParam[] {
  return messages.map((message, index) => {
    if (index !== messages.length - 1 || typeof message.content === 'string') return message;
    const content = message.content.map(
      (block, at, all): ContentBlockParam =>
        at === all.length - 1 && (block.type === 'text' || block.type === 'tool_result')
          ? { ...block, cache_control: { type: 'ephemeral' } }
          : block,
    );
    return { ...message, content } as MessageParam;
  });
}
