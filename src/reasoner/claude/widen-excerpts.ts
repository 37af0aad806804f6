import type { Evidence } from '../../domain/diagnosis/evidence.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import type { ReasonerTools } from '../reasoner.js';
import { getEvidenceNumber } from './input-text.js';

/** A command's output of up to this size is shown whole, because that costs less than a call to read it. */
const MAX_WHOLE_BYTES = 4_096;

/** Replaces the excerpt of each short command output that the model has not seen with the whole output. */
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
