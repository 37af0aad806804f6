import { createHash } from 'node:crypto';
import { lstat, readdir, readFile } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { MedicError } from '../../domain/errors.js';

export interface Project {
  readonly folder: string;
  /** File contents by relative path, with `/` separators. */
  readonly files: ReadonlyMap<string, Buffer>;
  /** Executable files that start with `#!`. Ansible runs an inventory as a script only if it is one of these. */
  readonly scripts: ReadonlySet<string>;
  readonly sha256: string;
}

const MAX_FILES = 2_000;
const MAX_BYTES = 32 * 1024 * 1024;
/** Version control and tooling folders, from which nothing is loaded. */
const SKIPPED = /^(\.git|\.github|\.venv|node_modules|__pycache__)$/;

/** Reads the whole folder. Throws `MEDIC_CONFIG_UNREADABLE` if it is too large or contains a symlink. */
export async function readProject(folder: string): Promise<Project> {
  const files = new Map<string, Buffer>();
  const scripts = new Set<string>();
  let bytes = 0;
  const refuse = (why: string): never => {
    throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${folder}  ${why}`);
  };
  const read = async (location: string): Promise<void> => {
    const names = await readdir(location).catch((failure: Error) => refuse(failure.message));
    for (const name of names.sort()) {
      if (SKIPPED.test(name)) continue;
      const path = join(location, name);
      const found = await lstat(path);
      if (found.isDirectory()) await read(path);
      else if (!found.isFile())
        refuse(`${relative(folder, path)} is a symlink or a device: replace it with a regular file`);
      else {
        bytes += found.size;
        if (files.size >= MAX_FILES || bytes > MAX_BYTES)
          refuse(
            `the folder has more than ${MAX_FILES} files or ${MAX_BYTES / 1024 ** 2} MiB: move the play to its own folder`,
          );
        const file = relative(folder, path).split(sep).join('/');
        const content = await readFile(path);
        files.set(file, content);
        if (isScript(found.mode, content)) scripts.add(file);
      }
    }
  };
  await read(folder);
  return { folder, files, scripts, sha256: hashProject(files, scripts) };
}

const isScript = (mode: number, content: Buffer): boolean =>
  (mode & 0o100) !== 0 && content.toString('latin1', 0, 2) === '#!';

function hashProject(files: ReadonlyMap<string, Buffer>, scripts: ReadonlySet<string>): string {
  const hash = createHash('sha256');
  for (const [name, content] of files)
    hash.update(`${JSON.stringify(name)} ${createHash('sha256').update(content).digest('hex')}\n`);
  for (const name of scripts) hash.update(`executable ${JSON.stringify(name)}\n`);
  return hash.digest('hex');
}
