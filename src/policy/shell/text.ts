import type { ErrorCode } from '../../domain/errors.js';

export interface Refusal {
  readonly code: ErrorCode;
  readonly reason: string;
}

/** Maximum length of a command line or request body. No repair step needs more. */
const MAX_CHARACTERS = 16_384;

/**
 * Characters that can mislead an approver: control, format and bidirectional characters, invisible lone surrogates and
 * unassigned code points, and spaces other than U+0020. Newline and tab are allowed.
 */
const DECEPTIVE_CHARACTERS = /[^\P{C}\n\t]|[^\P{Z} ]/u;

/** Refuses text that cannot be displayed exactly as it would run. Returns `null` if the text is acceptable. */
export function checkText(text: string): Refusal | null {
  if (text.length > MAX_CHARACTERS) {
    return {
      code: 'MEDIC_POLICY_PARSE',
      reason: `the text is ${text.length} characters long; the limit is ${MAX_CHARACTERS}`,
    };
  }
  const found = DECEPTIVE_CHARACTERS.exec(text);
  if (!found) return null;
  const name = found[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
  return {
    code: 'MEDIC_POLICY_CONTROL_CHARACTER',
    reason: `the text contains the disallowed character U+${name} at position ${found.index}`,
  };
}
