import { escapeControls } from '../../domain/text/plain-text.js';

/**
 * Wraps external text, such as command output or log lines, in a tag that marks it as untrusted and distinguishes it
 * from Medic's own text. Control characters are escaped, and the content cannot close the tag.
 */
export const markUntrusted = (text: string, label: string): string =>
  `<untrusted of="${label}">\n${escapeUntrusted(text)}\n</untrusted>`;

/** Like `markUntrusted`, but for a single inline line. */
export const markUntrustedLine = (text: string): string =>
  `<untrusted>${escapeUntrusted(text).replace(/\s+/g, ' ')}</untrusted>`;

const escapeUntrusted = (text: string): string => escapeControls(text).replace(/<(?=\/?untrusted)/gi, '‹');
