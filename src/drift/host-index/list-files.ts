import { failure, type Result, success } from '../../domain/result.js';
import { explainMissingExitCode, runAndCollect } from '../../host/collect.js';
import type { Host } from '../../host/host.js';
import { buildShellScript } from '../../util/shell-file.js';
import { parseClock } from '../snapshot/host-facts.js';
import { Records } from '../snapshot/records.js';
import { asRoot } from '../snapshot/script/build-script.js';
import { createExclusion, type FileVersion, LIMITS, type Scope } from './files.js';
import { expandPatterns } from './path-patterns.js';

/** How an index reaches its host. */
export interface Login {
  readonly host: Host;
  /** Set if its access level allows a root shell. */
  readonly mayUseRoot: boolean;
  readonly isContainer?: boolean;
  readonly now: () => number;
  readonly signal?: AbortSignal;
}

export interface Listing {
  readonly atMs: number;
  readonly endedAtMs: number;
  readonly digest: string;
  readonly scope: Scope;
  readonly entries: ReadonlyMap<string, FileVersion>;
}

const SECONDS = 20;
const MAX_BYTES = 12 * 1024 ** 2;
const TYPES: Readonly<Record<string, string>> = { f: 'file', d: 'directory', p: 'fifo', s: 'socket' };
const ENTRY = /^(\w) ([0-7]+) (\d+) (\d+) (\S+) (\S+) ([^/]*)\/(.*)$/s;

/** Where sudo allowed the last script, it is not asked first. That would cost as much as the listing. */
const ranAsRoot = new WeakSet<Host>();

/** Runs one of the index's scripts. `why` is set if it did not finish. */
export async function runIndexScript({ host, mayUseRoot, signal }: Login, script: string, isPeriodic = false) {
  const command = mayUseRoot ? asRoot(script, SECONDS, ranAsRoot.has(host)) : script;
  const limits = { timeoutMs: (SECONDS + 1) * 1000, maxBytes: MAX_BYTES + 1024 };
  const request = { command, ...limits, canShareConnection: true, isPeriodic };
  const { output, outcome } = await runAndCollect(host, request, signal);
  const records = new Records(output);
  if (records.output('uid') === '0') ranAsRoot.add(host);
  else if (mayUseRoot) ranAsRoot.delete(host);
  return { records, bytes: outcome.bytes, why: records.output('failure') ?? explainMissingExitCode(outcome) };
}

type Wanted = Pick<Scope, 'roots' | 'named' | 'above' | 'excluded'>;

const buildScript = ({ isContainer = false }: Login, { roots, named, above, excluded }: Wanted, knownDigest: string) =>
  buildShellScript('src/drift/host-index/list.sh', {
    index_roots: roots,
    named,
    above,
    excluded: expandPatterns(excluded).map((pattern) => pattern.replace(/[[\\]/g, '\\$&')),
    inside: isContainer,
    known_digest: knownDigest,
    max_bytes: MAX_BYTES,
  });

/** Returns a checksum of what the login user can see. It needs no sudo, and so adds nothing to the host's logs. */
export async function readDigest(login: Login, wanted: Wanted): Promise<string | undefined> {
  const { records } = await runIndexScript({ ...login, mayUseRoot: false }, buildScript(login, wanted, 'any'), true);
  return records.output('digest');
}

/** Reads the metadata of every path. The result is `null` if the list still has the checksum `knownDigest`. */
export async function listFiles(login: Login, wanted: Wanted, knownDigest = ''): Promise<Result<Listing | null>> {
  const atMs = login.now();
  const { records, bytes, why } = await runIndexScript(login, buildScript(login, wanted, knownDigest));
  const [digest = '', endedAtMs] = [records.output('digest'), login.now()];
  if (why !== null) return failure(why);
  if (digest && digest === knownDigest) return success(null);
  const isCut = bytes >= MAX_BYTES || records.all('entry').size > LIMITS.entries;
  if (!isCut && records.output('whole') === undefined) return failure('the list of files did not finish');
  const { offsetMs } = parseClock(records, atMs, endedAtMs);
  // `find` does not see that a linked folder is excluded.
  const isExcluded = createExclusion(wanted.excluded);
  const entries = new Map<string, FileVersion>();
  for (const [path, text] of [...records.all('entry')].slice(0, LIMITS.entries)) {
    const [, type = '', mode = '', size, inode = '', modified, changed, owner = '', target] = ENTRY.exec(text) ?? [];
    const changedAtMs = Number(changed) * 1000;
    if (type && path.startsWith('/') && !path.endsWith('/') && !isExcluded(path))
      entries.set(path, {
        entry: type === 'l' ? `symlink to ${target}` : (TYPES[type] ?? 'device'),
        owner,
        mode: mode.padStart(4, '0'),
        sizeBytes: Number(size),
        inode,
        modifiedAtMs: Math.floor(Number(modified) * 1000),
        changedAtMs,
        fromMs: Math.min(Math.ceil(changedAtMs - offsetMs), endedAtMs),
      });
  }
  const scope = {
    ...wanted,
    closed: records.names('closed').map((path) => path.replace(/\/$/, '')),
    isCut: isCut || undefined,
    lacksNamed: isCut || records.output('whole') === 'roots' || undefined,
  };
  return success({ atMs, endedAtMs, digest, scope, entries });
}
