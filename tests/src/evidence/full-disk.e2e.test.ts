import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect } from '@jest/globals';
import { type ArchivedTicket, createArchive } from '../../../src/evidence/archive.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { createSpendingJournal, type SpendingEntry } from '../../../src/evidence/spending-journal.js';
import { buildArchivedTicket, KILLED_STORE } from '../../support/killed-store.js';
import { itOnSmallDisk, type SmallDisk } from '../../support/small-disk.js';

const DISK_FULL_ERROR = {
  code: 'MEDIC_DISK_FULL',
  message: expect.stringMatching(/ could not be written: no space left \(ENOSPC\)$/),
  next: expect.stringContaining('Free disk space'),
};
/** This body is larger than a memory page, so part of it may be written before the disk fills up. */
const BODY = 'exit 137\n'.repeat(4_000);

const listFiles = async ({ home }: SmallDisk) =>
  (await readdir(home, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !['ballast', 'ready'].includes(entry.name))
    .map(({ name }) => name);

const buildTestArchive = (part: Partial<ArchivedTicket> = {}): ArchivedTicket => ({
  ticket: buildArchivedTicket().ticket,
  closedAt: KILLED_STORE.filedAt,
  phase: 'resolved',
  trail: [],
  report: '# resolved',
  history: null,
  run: 'run-1',
  ...part,
});

describe('a full disk', () => {
  itOnSmallDisk(
    'is reported by the evidence store with a code and advice, leaves no partial file, and is survived once space is freed',
    async (disk) => {
      const store = createFileStore(disk);
      const before = await store.put('seen before');
      disk.fill();
      await expect(store.put(BODY)).rejects.toMatchObject(DISK_FULL_ERROR);
      expect(await listFiles(disk)).toEqual([before.sha256.slice(2)]);
      expect(await store.get(before.sha256)).toBe('seen before');
      disk.freeSpace();
      const { sha256 } = await store.put(BODY);
      expect(await store.get(sha256)).toBe(BODY);
    },
  );

  itOnSmallDisk('leaves an archived ticket unchanged, and the next attempt writes it', async (disk) => {
    const archive = createArchive(disk);
    await archive.save(buildTestArchive());
    const files = await listFiles(disk);
    disk.fill();
    const long = buildTestArchive({ report: BODY });
    await expect(archive.save(long)).rejects.toMatchObject(DISK_FULL_ERROR);
    expect(await archive.load(KILLED_STORE.id)).toMatchObject({ report: '# resolved' });
    expect(await listFiles(disk)).toEqual(files);
    disk.freeSpace();
    await archive.save(long);
    expect(await archive.load(KILLED_STORE.id)).toMatchObject({ report: BODY });
  });

  itOnSmallDisk(
    'never hides how a ticket had ended before, when the end of another run cannot be written',
    async (disk) => {
      const archive = createArchive(disk);
      await archive.save(buildTestArchive());
      disk.fill();
      const again = buildTestArchive({ run: 'run-2', report: BODY });
      await expect(archive.save(again)).rejects.toMatchObject(DISK_FULL_ERROR);
      expect(await archive.load(KILLED_STORE.id)).toMatchObject({ run: 'run-1', report: '# resolved' });
      disk.freeSpace();
      await archive.save(again);
      expect(await archive.load(KILLED_STORE.id)).toMatchObject({ run: 'run-2', report: BODY });
      expect(await readdir(join(disk.home, 'tickets', 'earlier'))).toHaveLength(2);
    },
  );

  itOnSmallDisk('loses only the spending journal line that could not be written', async (disk) => {
    const journal = createSpendingJournal(disk);
    const at = KILLED_STORE.filedAt;
    const line = (id: string): SpendingEntry => ({ at, reserved: { id } as never });
    await journal.write(line('first'));
    disk.fill();
    // There is only space for the start of a line.
    await expect(journal.write(line('x'.repeat(8_192)))).rejects.toMatchObject(DISK_FULL_ERROR);
    disk.freeSpace();
    await journal.write(line('second'));
    expect(await journal.read(at)).toEqual([line('first'), line('second')]);
  });

  itOnSmallDisk('is reported only if the operating system reports it', async (disk) => {
    await writeFile(join(disk.home, 'evidence'), 'a file where the folder should be');
    await expect(createFileStore(disk).put('x')).rejects.toMatchObject({ code: 'ENOTDIR' });
  });
});
