import type { Evidence } from '../../domain/diagnosis/evidence.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import type { ReasonerTools } from '../reasoner.js';
import { getEvidenceNumber } from './input-text.js';

/**
 * Command output up to this size is shown to the model in full, because that costs less than an extra model call to
 * read it.
 */
const MAX_WHOLE_BYTES = 4_096;

/** Replaces excerpts with the full output, for each short command output that the model has not seen yet. */
export async function widenExcerpts(
  input: ReasonerInput,
  { seenUpTo, body }: { readonly seenUpTo: number; readonly body: ReasonerTools['body'] },
): Promise<ReasonerInput> {
  const widen = async (one: Evidence): Promise<Evidence> => {
    const isShort = one.call?.kind === 'shell' && one.tail !== '' && one.bytes <= MAX_WHOLE_BYTES;
    if (!isShort || getEvidenceNumber(one) <= seenUpTo) return one;
    const whole = await body(one.id).catch(() => null);
    return whole === null ? one : { ...one, head: whole, tail: '' };
  };
  return { ...input, evidence: await Promise.all(input.evidence.map(widen)) };
}
