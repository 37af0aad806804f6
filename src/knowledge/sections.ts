export interface DocumentSection {
  /** The heading. Empty for the text before the first heading. */
  readonly title: string;
  /** From 1 for `#` to 6. It is 0 for the text before the first heading. */
  readonly level: number;
  /** The Markdown from the heading to the next heading of any level. */
  readonly text: string;
}

/** Splits Markdown at its headings. A comment in a code block is no heading. */
export function splitSections(markdown: string): DocumentSection[] {
  const lines = markdown.split('\n');
  const headings = [{ title: '', level: 0, at: 0 }];
  let fence: string | undefined;
  lines.forEach((line, at) => {
    if (fence) {
      if (line.trim().startsWith(fence) && /^[`~]+$/.test(line.trim())) fence = undefined;
      return;
    }
    fence = /^\s*(?:(?:[-*+]|\d+[.)]) +)?(`{3,}(?=[^`]*$)|~{3,})/.exec(line)?.[1];
    const heading = fence ? null : readHeading(line, lines[at + 1] ?? '');
    if (heading) headings.push({ ...heading, at });
  });
  return headings.flatMap(({ title, level, at }, index) => {
    const text = lines
      .slice(at, headings[index + 1]?.at)
      .join('\n')
      .trimEnd();
    return text === '' ? [] : [{ title, level, text }];
  });
}

function readHeading(line: string, next: string): Omit<DocumentSection, 'text'> | null {
  const [, marks, title = ''] = /^(#{1,6})[ \t]+(\S.*)/.exec(line) ?? [];
  if (marks) return { title: title.trim().replace(/ (#+|\{#[\w-]+\})$/, ''), level: marks.length };
  const isUnderlined = /^(=+|-{3,})\s*$/.test(next) && /^(?![-*+] |\d+\. )[^\s|>=-]/.test(line);
  return isUnderlined ? { title: line.trim(), level: next.startsWith('=') ? 1 : 2 } : null;
}
