import { checkStatementText, matchesAny, trimStatement } from '../../policy/changes/statement.js';
import { attach } from '../../subject/attach.js';
import type { SubjectNode } from '../../subject/members.js';
import type { OpenSubject } from '../../subject/type.js';
import { QUERY_TIMEOUT_MS } from '../queries/free-sql.js';
import { EVERYTHING } from '../sources/parse-body.js';
import { type ReadDeps, readSource } from '../sources/read.js';
import { failed, type SourceResult } from '../sources/reading.js';
import { contributeConsole } from './contribution.js';
import type { ConsoleSettings } from './schema.js';
import { buildConsoleScript } from './script.js';

/** Lets plans use the service's console. Returns `open` itself if it has none. */
export function openConsole(
  open: OpenSubject,
  settings: ConsoleSettings | undefined,
  configured: readonly { readonly name: string; readonly access?: string }[],
): OpenSubject {
  if (!settings) return open;
  const { enabled = true } = settings;
  // Only a level that the team wrote counts, so that a pack's console gives an older configuration no new right.
  const allowsRepair = (host: string) => configured.some(({ name, access }) => name === host && access === 'repair');
  const hosts = [...open.hosts.keys()].filter((host) => (enabled === 'repair-hosts' ? allowsRepair(host) : enabled));
  const isOnInPods = open.enterPod && enabled === true;
  const recorded = { ...settings, hosts, ...(isOnInPods && { isOnInPods }) };
  return attach(open, {
    contribution: contributeConsole(recorded, open.subject),
    ...((hosts.length > 0 || isOnInPods) && {
      observe: async (...args) => ({ ...((await open.observer.observe(...args)) as object), console: recorded }),
    }),
  });
}

/** Runs a statement as a query, if the console lists it as read-only. */
export async function readConsole(
  { read, command, error }: ConsoleSettings,
  deps: ReadDeps,
  given: Readonly<Record<string, string>>,
  node: SubjectNode,
  signal: AbortSignal,
): Promise<SourceResult> {
  if (Object.keys(given).join() !== 'statement') return failed('the console takes one parameter, `statement`');
  const statement = trimStatement(given.statement ?? '');
  const malformed = checkStatementText(statement);
  if (malformed) return failed(malformed.reason);
  if (!matchesAny(statement, read?.allow)) return failed('`console.read.allow` does not list this statement');
  const timeoutMs = QUERY_TIMEOUT_MS;
  const script = buildConsoleScript({ command: read?.command ?? command, error, timeoutMs }, { statement }, node);
  if (!script.ok) return failed(script.why);
  const variant = { kind: 'command', template: script.value, isLiteral: true, readOnly: true } as const;
  return readSource({ variant, node, needs: EVERYTHING, signal, timeoutMs }, deps);
}
