import type { Target } from '../ids.js';

/** A running node whose own validator rejects the files that it would start with. All text is redacted. */
export interface RestartWarning {
  readonly node: Target;
  /** Such as `apache2 on app-1`, if the node has its host's name. */
  readonly label?: string;
  /** What the validator printed. */
  readonly line: string;
  /** The changed files. `lines` start with `-` or `+`, and are missing if Medic never saw the earlier version. */
  readonly files: readonly { readonly path: string; readonly lines: readonly string[] }[];
}

export interface RestartReview {
  readonly warnings: readonly RestartWarning[];
  readonly notChecked: readonly { readonly node: Target; readonly why: string }[];
}

export const RESTART_ADVICE = 'Do not restart before the file is corrected. The running process is not affected.';

const MAX_NAMED_NODES = 5;

/** The same edit on several nodes has the same key, although the file's folder may differ. */
export const getChangeKey = ({ files }: RestartWarning): string =>
  JSON.stringify(files.map(({ path, lines }) => [path.split('/').at(-1), lines]));

/** Describes each distinct change once, with all the nodes that have it. */
export function describeRestartWarnings(warnings: readonly RestartWarning[]): readonly string[] {
  const keys = warnings.map(getChangeKey);
  return warnings.flatMap(({ line, files }, at) => {
    if (keys.indexOf(keys[at] ?? '') !== at) return [];
    const nodes = warnings.filter((_, other) => keys[other] === keys[at]).map(({ node, label }) => label ?? node);
    const more = nodes.length > MAX_NAMED_NODES ? ` and ${nodes.length - MAX_NAMED_NODES} more` : '';
    const changes = files.map(({ path, lines }) => [path, ...lines.map((one) => `\`${one}\``)].join(' '));
    return `${nodes.slice(0, MAX_NAMED_NODES).join(', ')}${more} would not survive a restart: \`${line}\`. Changed: ${changes.join('; ') || 'other files on its host'}`;
  });
}
