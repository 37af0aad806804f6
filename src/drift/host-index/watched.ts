import { type Instant, instant } from '../../domain/ids.js';
import { type Content, type HostFiles, isUnder } from './files.js';
import { listGaps } from './report.js';

/** What a host's index covers, without any file's content. */
export interface WatchedFiles {
  readonly since: Instant;
  readonly roots: readonly string[];
  readonly excluded: readonly string[];
  readonly notChecked: readonly string[];
  readonly files: readonly {
    readonly path: string;
    /** `unread` means that no worker has read the file yet. */
    readonly kept: Content['kind'] | 'link' | 'unread';
    readonly earlierVersions: number;
  }[];
}

export function listWatched(index: HostFiles, under: string): WatchedFiles {
  const { sinceMs, scope, current, past } = index;
  const files = Object.entries(current)
    .filter(([path, { entry }]) => isUnder(path, [under]) && /^(file|symlink)/.test(entry))
    .map(([path, { entry, content }]): WatchedFiles['files'][number] => ({
      path,
      kept: entry === 'file' ? (content?.kind ?? 'unread') : 'link',
      earlierVersions: past[path]?.filter(({ version }) => version).length ?? 0,
    }))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
  return { since: instant(sinceMs), roots: scope.roots, excluded: scope.excluded, notChecked: listGaps(index), files };
}
