import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { MedicError } from '../../domain/errors.js';
import type { EvidenceStore } from '../../evidence/store.js';
import { type Prompt, toSystemBlocks } from './prompt.js';
import type { PromptId } from './transcript.js';

const StoredPrompt = z.object({ tools: z.array(z.unknown()), system: z.array(z.string()) });

/**
 * Returns the prompt for a conversation's next investigation round. This is normally the prompt that the conversation
 * started with, because the API may reject the model's earlier thinking blocks if the prompt changes. The current
 * prompt (`present`) is used instead if the original is lost, or if the tools have changed, since the model's responses
 * must match the current tool definitions.
 */
export async function resolveConversationPrompt(
  kept: PromptId | null,
  { present, evidence }: { readonly present: Prompt; readonly evidence: EvidenceStore },
): Promise<Prompt> {
  if (kept === null || kept.sha256 === present.sha256) return present;
  const text = await evidence.get(kept.sha256).catch(nullOnMedicError);
  const stored = text === null ? null : StoredPrompt.parse(JSON.parse(text));
  if (stored === null || text === null || !isDeepStrictEqual(stored.tools, toStoredForm(present.tools))) return present;
  return { ...present, ...kept, text, system: toSystemBlocks(stored.system) };
}

function nullOnMedicError(error: unknown): null {
  if (error instanceof MedicError) return null;
  throw error;
}

const toStoredForm = (tools: Prompt['tools']): unknown => JSON.parse(JSON.stringify(tools));
