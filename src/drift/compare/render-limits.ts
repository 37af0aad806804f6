import { formatAge } from '../../domain/text/age.js';
import { escapeControls, truncateText } from '../../domain/text/plain-text.js';

export interface RenderLimits {
  readonly errors: number;
  readonly differences: number;
  readonly processes: number;
  readonly linesPerFile: number;
  readonly lineLength: number;
}

export const take = <T>(items: readonly T[], limit: number): readonly (T | string)[] =>
  items.length <= limit ? items : [...items.slice(0, limit), `and ${items.length - limit} more`];

/** An edit must quote a line exactly, with its indentation. */
export const fitLine = (line: string, { lineLength }: RenderLimits): string =>
  truncateText(escapeControls(line).replaceAll('\n', ' '), lineLength);

export const formatAgo = (at: string, now: string): string =>
  `${formatAge(Math.max(0, Date.parse(now) - Date.parse(at)))} ago`;
