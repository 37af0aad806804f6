import { appendFileSync } from 'node:fs';
import { type FileHandle, mkdir, open, readFile, rename, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ready } from './member.js';
import { createEmptyRestored, type Persistable, persist } from './restored.js';
import type { RaftRestored } from './types.js';
import { decodeFrames, encodeFrame } from './wal-frames.js';

const FILE = 'raft.wal';
/** Magic bytes at the start of the file, which identify its format and version. */
const MAGIC = Buffer.from('RAFTWAL1');
/** Linux file system type of tmpfs, where a sync does nothing. */
const TMPFS = 0x01021994;
const DEFAULT_COMPACT_AT_BYTES = 4 * 1024 * 1024;

/** One Raft group's part of a batched write to disk. */
export interface GroupWrite {
  /** The caller's name for the Raft group, such as a region ID. */
  group: string;
  ready: Persistable & Pick<Ready, 'mustSync'>;
  /**
   * Erases all stored state of the group before the rest of this write is applied. Used when the local member of the
   * group is removed or replaced.
   */
  erase?: true;
  /** The caller's own metadata about the group, stored alongside the Raft state. Replaces the previous note. */
  note?: string;
}

/** The persisted state of one group. */
export interface StoredGroup extends RaftRestored {
  note?: string;
}

export interface StorageOptions {
  dir: string;
  /** The file is rewritten once it exceeds this size *and* has doubled since the last rewrite. Defaults to 4 MiB. */
  compactAtBytes?: number;
  /** Makes the data written to `file` durable. Defaults to fdatasync. */
  sync?: (file: FileHandle) => Promise<void>;
}

export interface OpenedStorage {
  storage: RaftStorage;
  /** State of every group that was ever saved. A missing group starts from `createEmptyRestored()`. */
  groups: Map<string, StoredGroup>;
  /** Size of the incomplete or corrupt data that was discarded from the end of the file. The caller should log it. */
  droppedBytes: number;
}

interface Deps {
  dir: string;
  compactAtBytes: number;
  sync: (file: FileHandle) => Promise<void>;
  groups: Map<string, StoredGroup>;
  bytes: number;
}

/**
 * Opens or creates the write-ahead log in `dir`. Only one process may have it open at a time. Throws if an existing
 * `raft.wal` has a different format, or on a file system error.
 */
export async function openStorage({ dir, compactAtBytes, sync }: StorageOptions): Promise<OpenedStorage> {
  await mkdir(dir, { recursive: true });
  const { groups, validBytes, droppedBytes } = await load(join(dir, FILE));
  const storage = new RaftStorage({
    dir,
    groups,
    bytes: validBytes,
    compactAtBytes: compactAtBytes ?? DEFAULT_COMPACT_AT_BYTES,
    sync: sync ?? ((await statfs(dir)).type === TMPFS ? async () => undefined : (file) => file.datasync()),
  });
  await (validBytes === 0 || droppedBytes > 0 ? storage.rewrite() : storage.resume());
  const clonedGroups = [...groups].map(([group, state]): [string, StoredGroup] => [
    group,
    { ...state, entries: [...state.entries] },
  ]);
  return { storage, groups: new Map(clonedGroups), droppedBytes };
}

/**
 * An append-only log that stores many Raft groups in one file, so that one fsync covers a whole batch. Created by
 * `openStorage`.
 */
export class RaftStorage {
  private file: FileHandle | null = null;
  private rewrittenBytes = 0;
  private queue: Promise<void> = Promise.resolve();

  constructor(private readonly deps: Deps) {}

  /**
   * Writes the batch atomically as one frame, and syncs it if any write requires that. Calls are processed in order and
   * resolve once the write is complete.
   *
   * After a failure, every later call fails with the same error. The disk contents are unknown after a failed fsync, so
   * the process must restart.
   */
  save(batch: GroupWrite[]): Promise<void> {
    const writes = batch.filter(hasContent);
    this.queue = this.queue.then(() => (writes.length === 0 ? undefined : this.write(writes)));
    return this.queue;
  }

  /** Waits for pending saves and closes the file. Does not rethrow earlier save failures. */
  async close(): Promise<void> {
    await this.queue.catch(() => undefined);
    await this.file?.close();
    this.file = null;
  }

  /**
   * Prepares to append to the existing log file. Syncs the file first, because a killed process may have left writes
   * that are not yet durable.
   */
  async resume(): Promise<void> {
    this.file = await open(this.path, 'a');
    await this.deps.sync(this.file);
  }

  /**
   * Replaces the file with one that contains only the current state. A crash leaves either the old file or the new one.
   */
  async rewrite(): Promise<void> {
    const content = Buffer.concat([MAGIC, ...[...this.deps.groups].map(encodeGroupFrame)]);
    const temporary = `${this.path}.new`;
    await writeDurably({ path: temporary, content, sync: this.deps.sync });
    await rename(temporary, this.path);
    await syncDirectory(this.deps.dir);
    await this.file?.close();
    this.file = await open(this.path, 'a');
    this.deps.bytes = this.rewrittenBytes = content.length;
  }

  private get path(): string {
    return join(this.deps.dir, FILE);
  }

  private async write(writes: GroupWrite[]): Promise<void> {
    if (!this.file) throw new Error(`${this.path} is closed`);
    const frame = encodeFrame(JSON.stringify(writes.map(toRecord)));
    // Append synchronously. The append only writes to the page cache, so it costs less than waking another thread for
    // an asynchronous write.
    appendFileSync(this.file.fd, frame);
    if (writes.some(({ ready }) => ready.mustSync)) await this.deps.sync(this.file);
    this.deps.bytes += frame.length;
    replay(this.deps.groups, writes);
    const limit = Math.max(this.deps.compactAtBytes, 2 * this.rewrittenBytes);
    if (this.deps.bytes > limit) await this.rewrite();
  }
}

interface LoadedLog {
  groups: Map<string, StoredGroup>;
  validBytes: number;
  droppedBytes: number;
}

async function load(path: string): Promise<LoadedLog> {
  const groups = new Map<string, StoredGroup>();
  const content = await readIfExists(path);
  if (!content) return { groups, validBytes: 0, droppedBytes: 0 };
  if (!content.subarray(0, MAGIC.length).equals(MAGIC)) throw new Error(`${path} is not a ${MAGIC.toString()} file`);
  const { payloads, validBytes } = decodeFrames(content, MAGIC.length);
  for (const payload of payloads) replay(groups, JSON.parse(payload) as WalRecord[]);
  return { groups, validBytes, droppedBytes: content.length - validBytes };
}

async function readIfExists(path: string): Promise<Buffer | null> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** A write as stored in the file. */
type WalRecord = Omit<GroupWrite, 'ready'> & { ready: Persistable };

/** Applies `writes` to `groups` in place, so that `groups` reflects the state on disk. */
export function replay(groups: Map<string, StoredGroup>, writes: readonly WalRecord[]): void {
  for (const { group, ready, erase, note } of writes) {
    const known = erase ? undefined : groups.get(group);
    const state: StoredGroup = known ?? createEmptyRestored();
    persist(state, ready);
    if (note !== undefined) state.note = note;
    groups.set(group, state);
  }
}

function toRecord({ ready, ...rest }: GroupWrite): WalRecord {
  const { hardState, entries, snapshot, compacted } = ready;
  return { ...rest, ready: { hardState, entries, snapshot, compacted } };
}

function encodeGroupFrame([group, { hardState, entries, snapshot, note }]: [string, StoredGroup]): Buffer {
  const ready: Persistable = { hardState, entries, ...(snapshot && { snapshot }) };
  const record: WalRecord = { group, ready, ...(note !== undefined && { note }) };
  return encodeFrame(JSON.stringify([record]));
}

function hasContent({ ready, erase, note }: GroupWrite): boolean {
  const { hardState, entries, snapshot, compacted } = ready;
  return Boolean(hardState || snapshot || compacted || entries.length > 0 || erase || note !== undefined);
}

async function writeDurably({ path, content, sync }: Pick<Deps, 'sync'> & { path: string; content: Buffer }) {
  const file = await open(path, 'w');
  try {
    await file.writeFile(content);
    await sync(file);
  } finally {
    await file.close();
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
