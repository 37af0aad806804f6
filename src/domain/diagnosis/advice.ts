import { toSentence } from '../render/format-values.js';

/** What the model tells a person to do. Medic neither checks nor runs its commands. */
export interface StructuredAdvice {
  /** Alternatives, the preferred one first. */
  readonly options?: readonly AdviceOption[];
  /** A tempting step that would do harm, and why. */
  readonly avoid?: string;
}

export interface AdviceOption {
  readonly title: string;
  readonly steps: readonly AdviceStep[];
}

interface AdviceStep {
  readonly text: string;
  readonly host?: string;
  /** One line, without control characters. */
  readonly command?: string;
}

/** Writes advice as prose, for those who read it as one string. */
export function flattenAdvice({ options = [], avoid }: StructuredAdvice): string {
  const sentences = options.flatMap(({ title, steps }, at) => [
    options.length > 1 ? `Option ${at + 1}: ${title}` : title,
    ...steps.map(({ text, host, command }) =>
      command ? `${text.replace(/[.:]$/, '')}: \`${command}\`${host ? ` on ${host}` : ''}` : text,
    ),
  ]);
  return [...sentences, ...(avoid ? [`Avoid: ${avoid}`] : [])].map(toSentence).join(' ');
}
