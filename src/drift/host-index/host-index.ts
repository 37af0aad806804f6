import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import pTimeout from 'p-timeout';
import { failure, type Result, success } from '../../domain/result.js';
import { SCRIPT_SECONDS } from '../snapshot/script/build-script.js';
import type { KeyedHash } from '../snapshot/secrets.js';
import { advance, type Restrictions, restrict } from './advance.js';
import { ContentReader } from './contents.js';
import type { FileChange } from './differences.js';
import {
  ALWAYS_EXCLUDED,
  type Claim,
  createCoverage,
  type FileVersion,
  getStamp,
  type HostFiles,
  isUnder,
  LIMITS,
  ROOTS,
} from './files.js';
import { type Listing, type Login, listFiles, readDigest } from './list-files.js';
import { logFileChanges, type OpenLog } from './log-changes.js';
import { listNamedFiles } from './named-files.js';
import type { IndexStore } from './store.js';
import { alignTexts } from './stored-texts.js';

export interface HostIndexDeps extends Login, Restrictions {
  readonly store: IndexStore;
  readonly secrets: readonly string[];
  /** Omitted for an on-demand investigation. It stores nothing either, or no worker would log the change. */
  readonly openLog?: OpenLog;
  readonly warn: (why: string) => void;
  /** @default ROOTS */
  readonly roots?: readonly string[];
}

/** What stays in memory between passes. The files themselves are read from the store when they are needed. */
interface Outline extends Pick<HostFiles, 'digest' | 'scope' | 'claims'> {
  readonly lastChangeMs: number;
  /** When the oldest of the earlier versions has to be dropped. */
  readonly expiresAtMs: number;
  /** The nodes' startup files, without their content. */
  readonly claimed: ReadonlyMap<string, FileVersion>;
  /** Set if the store has this, and every file has been dealt with. */
  readonly isComplete: boolean;
}

/** /etc links to a unit, which names a link, which leads to a file. */
const MAX_ROUNDS = 4;

/**
 * One host's configuration and its history, shared by all the services there. Several workers may keep the same index:
 * each compares the host with what is stored, so it does not matter which of them writes last.
 */
export class HostIndex {
  readonly #deps: HostIndexDeps & { readonly roots: readonly string[] };
  readonly #reader: ContentReader;
  readonly #inTurn = pLimit(1);
  readonly #claims: Record<string, Claim> = {};
  #outline?: Outline;
  #files?: Pick<WeakRef<HostFiles>, 'deref'>;
  #latest?: { readonly atMs: number; readonly why: string | null };
  #matchedAtMs = 0;
  #hasWriteFailed = false;
  #glance?: { readonly atMs: number; readonly digest: string | undefined };

  constructor(deps: HostIndexDeps) {
    const excluded = deps.excluded.map((path) => path.replace(/\/+$/, '') || '/*');
    this.#deps = { roots: ROOTS, ...deps, excluded: [...ALWAYS_EXCLUDED, ...excluded] };
    this.#reader = new ContentReader(deps, deps.secrets);
  }

  /** The time of the latest change that this process knows of, or 0. */
  get lastChangeMs(): number {
    return this.#outline?.lastChangeMs ?? 0;
  }

  /** Returns one of the nodes' startup files as of the latest pass: `null` if it is missing, `undefined` if unknown. */
  findClaimed(path: string): FileVersion | null | undefined {
    if (!this.#outline || this.#latest?.why) return undefined;
    const { claimed, claims, scope } = this.#outline;
    const isClaimed = () => Object.values(claims).some(({ files }) => files.includes(path));
    return claimed.get(path) ?? (isClaimed() && createCoverage(scope)(path) ? null : undefined);
  }

  /** Checks whether the index writes a path's changes to the change log. */
  logs(path: string): boolean {
    const outline = this.#outline;
    return outline?.isComplete === true && isUnder(path, outline.scope.roots) && createCoverage(outline.scope)(path);
  }

  /** The next pass takes in the node's files, and logs their changes under its service. */
  claim(node: string, claim: Claim): void {
    this.#claims[`${claim.service}/${node}`] = claim;
  }

  /** Returns the index as of a pass that began after `afterMs`, or else makes one. It reads only what changed. */
  read(afterMs = this.#deps.now()): Promise<Result<HostFiles>> {
    return this.#inTurn(async () => {
      if (!this.#latest || this.#latest.atMs <= afterMs) await this.#pass(false);
      const files = this.#latest?.why ? null : (this.#files?.deref() ?? (await this.#load().catch(() => null)));
      if (files && !this.#files?.deref()) this.#files = new WeakRef(files);
      return files ? success(files) : failure(this.#latest?.why ?? 'the stored index could not be read');
    });
  }

  /** The routine pass, which also builds the index if there is none. One that began after `afterMs` will do. */
  keep(afterMs = this.#deps.now()): Promise<void> {
    return this.#inTurn(async () => {
      const isRecent = this.#latest && this.#latest.atMs > afterMs;
      if (!isRecent || !(this.#outline?.isComplete || this.#latest?.why)) await this.#pass(true);
    });
  }

  /** Looks at the host without root, unless that was done after `afterMs`, and makes a pass if anything has changed. */
  poll(afterMs: number): Promise<void> {
    return this.#inTurn(async () => {
      const [before, atMs] = [this.#glance, this.#deps.now()];
      if (before && before.atMs > afterMs) return;
      if (!this.#latest) await this.#pass(true);
      if (!this.#outline) return;
      const digest = await readDigest(this.#deps, this.#outline.scope);
      this.#glance = { atMs, digest };
      const isSettled = this.#outline.isComplete && !this.#latest?.why && !this.#isOutdated(this.#outline);
      if (digest && (digest !== before?.digest || !isSettled)) await this.#pass(true);
    });
  }

  /** Lists the secrets in some folders, for masking by value. They must not be stored. */
  listSecrets({ current }: HostFiles, folders: readonly string[]): Promise<readonly string[]> {
    return this.#reader.listSecrets(new Map(Object.entries(current)), folders);
  }

  /** Checks whether the index has to change even if the host has not. */
  #isOutdated({ claims, expiresAtMs }: Outline): boolean {
    const hasNewClaims = Object.entries(this.#claims).some(([key, claim]) => !isDeepStrictEqual(claim, claims[key]));
    return hasNewClaims || this.#deps.now() > expiresAtMs;
  }

  async #load(): Promise<HostFiles | null> {
    const stored = await this.#deps.store.read();
    return stored && restrict(stored, this.#deps);
  }

  async #pass(isRoutine: boolean): Promise<void> {
    const atMs = this.#deps.now();
    const why = await this.#update(isRoutine).catch((error: Error) => error.message);
    this.#latest = { atMs, why };
    if (why === null && this.#outline?.isComplete) this.#matchedAtMs = atMs;
  }

  /** Returns why the host could not be read, or `null`. */
  async #update(isRoutine: boolean): Promise<string | null> {
    const { store, roots, excluded, openLog, now } = this.#deps;
    const outline = this.#outline;
    const mayEndEarly =
      outline && !this.#isOutdated(outline) && (!isRoutine || (outline.isComplete && (await store.renew())));
    const quick = mayEndEarly ? await listFiles(this.#deps, outline.scope, outline.digest) : undefined;
    if (quick && !quick.ok) return quick.why;
    if (quick?.value === null) return null;

    const stored = await store.read();
    // A command that stores nothing, and has no index to compare with, must not create the key either.
    const hash = stored || openLog ? await store.getHash?.() : undefined;
    const claims = Object.entries({ ...stored?.claims, ...this.#claims });
    let files: HostFiles = {
      ...(stored ? restrict(stored, this.#deps) : createEmpty(now())),
      claims: Object.fromEntries(claims.filter(([, { service }]) => !openLog || openLog(service))),
    };
    const changes: FileChange[] = [];
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const { named, above } = listNamedFiles(files, this.#deps);
      if (round > 0 && (isDeepStrictEqual(named, files.scope.named) || !(stored || isRoutine))) break;
      // Another worker may have stored a later list in the meantime, or one of more files.
      const isUsable =
        round === 0 && quick?.value && quick.value.atMs >= files.atMs && isDeepStrictEqual(named, outline?.scope.named);
      const listing = isUsable ? quick : await listFiles(this.#deps, { roots, named, above, excluded });
      if (!listing.ok) return listing.why;
      const whole = listing.value && (await this.#addContents(listing.value, files, isRoutine, hash));
      if (!whole) return 'the changed files could not be read';
      const reread = [...whole.entries].filter(([path, { content }]) => content !== files.current[path]?.content);
      const next = advance(alignTexts(files, new Map(reread), hash), whole, Math.max(files.atMs, this.#matchedAtMs));
      files = restrict(next.files, this.#deps);
      changes.push(...next.changes);
    }
    this.#remember(files, (stored !== null || isRoutine) && (await this.#save(files, stored, changes)));
    return null;
  }

  /** Returns `null` if a file that has changed was not read, because it may be the same as before. */
  async #addContents(
    listing: Listing,
    earlier: HostFiles,
    readsAll: boolean,
    hash: KeyedHash | undefined,
  ): Promise<Listing | null> {
    const wasCovered = createCoverage(earlier.scope);
    const entries = new Map(listing.entries);
    const [changed, unread]: [string[], string[]] = [[], []];
    for (const [path, version] of entries) {
      if (version.entry !== 'file') continue;
      const before = earlier.current[path];
      const isSame = getStamp(before) === getStamp(version);
      // The login's rights and the settings can change while the file does not.
      const kind = before?.content?.kind;
      // An index without a checksum is an earlier release's, which took more files for secret.
      const mayOpenNow =
        readsAll &&
        ((kind === 'secret' && earlier.digest === '') ||
          kind === 'denied' ||
          kind === 'over-limit' ||
          (kind === 'withheld' && this.#deps.readAsRoot !== false));
      if (isSame && before?.content && !mayOpenNow) entries.set(path, { ...version, content: before.content });
      else (!isSame && (before || wasCovered(path)) ? changed : unread).push(path);
    }
    const contents = await this.#reader.read(entries, readsAll ? [...changed, ...unread] : changed, hash);
    for (const [path, version] of entries)
      if (contents.has(path)) entries.set(path, { ...version, content: contents.get(path) });
    return changed.every((path) => contents.has(path)) ? { ...listing, entries } : null;
  }

  /** Changes that could not be logged are not stored either, so that the next pass finds them again. */
  async #save(files: HostFiles, stored: HostFiles | null, changes: readonly FileChange[]): Promise<boolean> {
    const { store, openLog, host, warn } = this.#deps;
    if (!openLog || !(await logFileChanges(changes, files, openLog))) return false;
    const isSame =
      files.digest === stored?.digest && JSON.stringify({ ...files, atMs: stored.atMs }) === JSON.stringify(stored);
    try {
      if (!isSame) await store.write(files);
    } catch (error) {
      // Every poll tries again, so only the first failure in a row is reported.
      if (!this.#hasWriteFailed) warn(`cannot store the index of ${host.name}'s files: ${String(error)}`);
      this.#hasWriteFailed = true;
      return false;
    }
    this.#hasWriteFailed = false;
    return !isSame || store.renew();
  }

  #remember(files: HostFiles, isStored: boolean): void {
    const { digest, scope, claims, current, past } = files;
    const claimed = Object.values(claims)
      .flatMap((one) => one.files)
      .flatMap((path) => (current[path] ? [[path, { ...current[path], content: undefined }] as const] : []));
    const endsMs = Object.values(past).flatMap((versions) => versions.map(({ untilMs }) => untilMs));
    // Until the store has them, tickets can get the files only from memory.
    this.#files = isStored ? new WeakRef(files) : { deref: () => files };
    // A copy, because a slice would keep the host's whole answer in memory.
    this.#outline = structuredClone({
      digest,
      scope,
      claims,
      claimed: new Map(claimed),
      lastChangeMs: endsMs.reduce((a, b) => Math.max(a, b), 0),
      expiresAtMs: endsMs.reduce((a, b) => Math.min(a, b), Infinity) + LIMITS.pastMs,
      isComplete: isStored && Object.values(current).every(({ entry, content }) => content || entry !== 'file'),
    });
  }
}

const createEmpty = (atMs: number): HostFiles => ({
  sinceMs: atMs,
  atMs,
  digest: '',
  scope: { roots: [], named: [], above: [], excluded: [], closed: [] },
  current: {},
  past: {},
  claims: {},
});

/** A ticket goes on without the index if that is stuck, or still in its first pass. */
export const waitForIndex = (read: Promise<Result<HostFiles>>): Promise<Result<HostFiles>> =>
  pTimeout(read, { milliseconds: SCRIPT_SECONDS * 1000, fallback: () => failure('they could not be read in time') });
