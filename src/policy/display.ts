import type { CommandClass, Word } from './classifier.js';
import type { FlatArgv } from './shell/walk.js';

export function describeArgv({ where, words, reads, writes, env }: FlatArgv): string {
  const locationPrefix = where.map((name) => `in ${name}: `).join('');
  const command = words.length > 0 ? words.map(describeWord) : env.map((name) => `${name}=…`);
  const files = [...reads.map((path) => `< ${path}`), ...writes.map((path) => `> ${path}`)];
  return locationPrefix + [...command, ...files].join(' ');
}

export const describePart = ({
  text,
  class: verdict,
}: {
  readonly text: string;
  readonly class: CommandClass;
}): string =>
  verdict.kind === 'mutate' && verdict.influence.anything
    ? `${text} (could affect any member: its target is only known at run time)`
    : text;

function describeWord({ text, dynamic, multi }: Word): string {
  if (dynamic || multi) return text;
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(text) ? text : `'${text.replace(/'/g, String.raw`'\''`)}'`;
}

export function explainCommandClass(verdict: CommandClass): string {
  if (verdict.kind === 'read') return 'the command is read-only';
  if (verdict.kind !== 'mutate') return verdict.reason;
  if (verdict.query) return `a query that needs approval: ${verdict.query}`;
  const { touches, takesAway, unknown, anything } = verdict.influence;
  if (anything) return 'the command is not known to be read-only, and its target is only known at run time';
  if (unknown) return 'the command is not known to be read-only with these arguments';
  return takesAway.length > 0
    ? `the command takes ${takesAway.join(', ')} out of service`
    : `the command affects ${touches.join(', ')}`;
}
