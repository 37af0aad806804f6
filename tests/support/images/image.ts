import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { chmod, copyFile, mkdir, mkdtemp, realpath, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';

/** The content of one image layer. Keys are absolute paths in the image. */
export interface Layer {
  /** Programs to copy from this machine, together with the shared libraries that they load. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Files or folders to copy from this machine. */
  readonly copies?: Readonly<Record<string, string>>;
  /** Text files, with mode 755. */
  readonly files?: Readonly<Record<string, string>>;
  /** Symbolic links and their targets. */
  readonly links?: Readonly<Record<string, string>>;
  /** Folders that any user may write to. */
  readonly folders?: readonly string[];
  /** Patterns of files to leave out, as for `tar --exclude`. */
  readonly exclude?: readonly string[];
}

export interface ImageSpec {
  /** The name and tag, such as `localhost/redis:1`. */
  readonly name: string;
  readonly layers: readonly Layer[];
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly user?: string;
  readonly workingDir?: string;
}

const TAR_OPTIONS = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--hard-dereference', '--absolute-names'];
const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Builds an image from local files, and returns a tar file in `folder` for `docker load` or `ctr images import`. */
export async function buildImage(folder: string, spec: ImageSpec): Promise<string> {
  const work = await mkdtemp(join(folder, 'image-'));
  const digests = await Promise.all(spec.layers.map((layer, index) => writeLayer(layer, join(work, String(index)))));
  const layerFiles = digests.map((_, index) => `${index}.tar`);
  const config = {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: {
      Env: Object.entries({ PATH: DEFAULT_PATH, ...spec.env }).map(([name, value]) => `${name}=${value}`),
      Entrypoint: spec.entrypoint,
      Cmd: spec.cmd,
      User: spec.user,
      WorkingDir: spec.workingDir,
    },
    rootfs: { type: 'layers', diff_ids: digests },
  };
  const manifest = [{ Config: 'config.json', RepoTags: [spec.name], Layers: layerFiles }];
  await writeFile(join(work, 'config.json'), JSON.stringify(config));
  await writeFile(join(work, 'manifest.json'), JSON.stringify(manifest));
  await execa('tar', ['-cf', `${work}.tar`, '-C', work, 'manifest.json', 'config.json', ...layerFiles]);
  await rm(work, { recursive: true });
  return `${work}.tar`;
}

/** Writes the layer to `<root>.tar` and returns its digest. Identical content gives an identical digest. */
async function writeLayer(layer: Layer, root: string): Promise<string> {
  const { programs = {}, copies = {}, files = {}, links = {}, folders = [], exclude = [] } = layer;
  const prepare = async (path: string) => {
    await mkdir(dirname(join(root, path)), { recursive: true, mode: 0o755 });
    return join(root, path);
  };
  await prepare('/.keep');
  const libraries = (await Promise.all(Object.values(programs).map(listLibraries))).flat();
  const binaries = { ...Object.fromEntries(libraries.map((path) => [placeLibrary(path), path])), ...programs };
  const trees: string[] = [];
  for (const [path, source] of Object.entries({ ...binaries, ...copies })) {
    const [from, to] = [await realpath(source), await prepare(path)];
    // Pass a folder directly to tar instead of copying it, because it may hold many thousands of files.
    if ((await stat(from)).isDirectory()) trees.push(`--transform=s|^${from}|.${path}|S`, from);
    else await copyFile(from, to);
  }
  for (const [path, text] of Object.entries(files)) await writeFile(await prepare(path), text, { mode: 0o755 });
  for (const [path, target] of Object.entries(links)) await symlink(target, await prepare(path));
  for (const path of folders) {
    await mkdir(await prepare(path), { recursive: true });
    await chmod(join(root, path), 0o1777);
  }
  const excluded = exclude.map((pattern) => `--exclude=${pattern}`);
  await execa('tar', ['-cf', `${root}.tar`, ...TAR_OPTIONS, ...excluded, '-C', root, '.', ...trees]);
  const hash = createHash('sha256');
  await pipeline(createReadStream(`${root}.tar`), hash);
  return `sha256:${hash.digest('hex')}`;
}

/** Returns a library's path in the image. Non-system libraries go in `/usr/lib`, where the loader will find them. */
const placeLibrary = (path: string) => (/^(\/usr)?\/lib/.test(path) ? path : join('/usr/lib', basename(path)));

/** Lists the shared libraries and the loader of a program. The list is empty for a static one. */
async function listLibraries(program: string): Promise<string[]> {
  const { stdout } = await execa('ldd', [program], { reject: false });
  // A position-independent Go program has no libraries, but still needs the loader.
  if (stdout.includes('statically linked'))
    return (await listLibraries('/bin/sh')).filter((path) => basename(path).startsWith('ld-'));
  return stdout.match(/\/\S+(?= \(0x)/g) ?? [];
}
