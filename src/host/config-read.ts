import { posix } from 'node:path';
import { CONFIG_READ, type ShellCall } from '../domain/diagnosis/query.js';
import { formatFirst } from '../domain/render/format-values.js';

/** The path comes from a host, so it may have no character that a shell interprets, except `*`. */
const INCLUDE = /^\d+:\s*(!?include(?:_?dir|_if_exists|optional)?)[\s=]+['"]?([\w@+./*-]+)['"]?;?\s*(?:#.*)?$/gim;
const DIRECTORY_FILES: Readonly<Record<string, string>> = {
  '!includedir': '*.cnf',
  include_dir: '*.conf',
  includedir: '*',
};
/** Packaged tables, which are long and rarely edited. */
const BOILERPLATE = /\.types$|_params$|\bmod(ule)?s-enabled\//;
const MAX_INCLUDES = 8;

interface Reader<Response> {
  readonly run: (call: ShellCall) => Promise<Response>;
  readonly isAllowed: (call: ShellCall) => boolean;
}

/**
 * Runs a query. If it is the standard read of a configuration file, a second query adds the files that this one
 * includes directly, which often hold all the settings.
 */
export async function readWithIncludes<Response extends { readonly exit: number | null; readonly body: string }>(
  call: ShellCall,
  { run, isAllowed }: Reader<Response>,
): Promise<Response> {
  const main = await run(call);
  const file = call.command.startsWith(CONFIG_READ) ? call.command.slice(CONFIG_READ.length + 1) : '';
  if (main.exit !== 0 || !/^\/[\w@+./-]+$/.test(file)) return main;
  const buildRead = (paths: string): ShellCall => ({ ...call, command: `${CONFIG_READ} -H ${paths}` });
  const all = [...main.body.matchAll(INCLUDE)]
    .map(([, word = '', path = '']) => posix.resolve(file, '..', path, DIRECTORY_FILES[word] ?? ''))
    .filter((path) => !BOILERPLATE.test(path));
  const chosen = all.slice(0, MAX_INCLUDES).filter((path) => isAllowed(buildRead(path)));
  const unread = all.filter((path) => !chosen.includes(path));
  const paths = chosen.join(' ');
  if (paths === '') return main;
  const included = await run(buildRead(paths));
  const header = `[included: ${paths}${unread.length > 0 ? `; not read: ${formatFirst(unread)}` : ''}]`;
  // If the second query got no answer, a probe must not conclude that a setting is gone.
  return { ...(included.exit === null ? included : main), body: `${main.body}${header}\n${included.body}` };
}
