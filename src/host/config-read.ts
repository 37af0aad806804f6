import { posix } from 'node:path';
import { UNREAD_INCLUDE_MARK } from '../domain/diagnosis/probe-verdict.js';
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
  if (all.length === 0) return main;
  if (paths === '') return { ...main, body: `${main.body}[not read: ${formatFirst(unread)}]\n${UNREAD_INCLUDE_MARK}` };
  const included = await run(buildRead(paths));
  const header = `[included: ${paths}${unread.length > 0 ? `; not read: ${formatFirst(unread)}` : ''}]`;
  // A probe must not conclude that a setting is gone from a file that was not read.
  const mark = unread.length === 0 && hasReadAll(included.exit, included.body) ? '' : UNREAD_INCLUDE_MARK;
  return { ...(included.exit === null ? included : main), body: `${main.body}${header}\n${included.body}${mark}` };
}

/** `grep` exits with 2 after any error, but a file that does not exist holds no setting. */
function hasReadAll(exit: number | null, body: string): boolean {
  if (exit !== 2) return exit === 0 || exit === 1;
  return body.match(/^grep: .*/gm)?.every((error) => error.endsWith('No such file or directory')) ?? false;
}
