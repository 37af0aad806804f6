import { posix } from 'node:path';
import * as z from 'zod';

const Source = z.object({ alias: z.string(), kind: z.string(), name: z.string(), namespace: z.string().optional() });
const Copy = z.object({ from: z.string(), to: z.string(), strategy: z.string().optional() });

/** Flux's resource that builds ExternalArtifacts by copying files from other sources. */
export const ArtifactGenerator = z.object({
  spec: z.object({
    sources: z.array(Source),
    artifacts: z.array(z.object({ name: z.string(), copy: z.array(Copy) })),
  }),
});

/**
 * Finds the source and the folder in it from which a folder of an artifact was copied. Returns nothing unless all of the
 * artifact comes from that source with its layout unchanged, because a path such as `../base` would otherwise lead to
 * other files in the source than in the artifact.
 */
export function findCopiedFolder(
  { spec }: z.infer<typeof ArtifactGenerator>,
  artifact: string,
  folder: string,
): { readonly sourceRef: z.infer<typeof Source>; readonly path: string } | undefined {
  const moves = spec.artifacts.find(({ name }) => name === artifact)?.copy.map(toMove) ?? [];
  const wanted = toAbsolute(folder);
  const main = moves.find((move) => move && !/^\.\.(\/|$)/.test(posix.relative(move.to, wanted)));
  if (!main) return undefined;
  const toOrigin = (path: string) => posix.join(main.from, posix.relative(main.to, path));
  const sourceRef = spec.sources.find(({ alias }) => alias === main.alias);
  const isUnchanged = moves.every((move) => move?.alias === main.alias && move.from === toOrigin(move.to));
  return sourceRef && isUnchanged ? { sourceRef, path: `.${toOrigin(wanted)}` } : undefined;
}

/** `from` is a path in the source that `alias` names, and `to` is the same file or folder in the artifact. */
interface Move {
  readonly alias: string;
  readonly from: string;
  readonly to: string;
}

/** As with `cp`, `apps/**` copies a folder's content, and `apps/` the folder itself. Other patterns get `null`. */
function toMove({ from, to, strategy }: z.infer<typeof Copy>): Move | null {
  const [, alias, path = '', content] = /^@([^/]+)(\/[^*?[\]]*)((?<=\/)\*\*)?$/.exec(from) ?? [];
  if (!alias || strategy === 'Extract') return null;
  // Without a final slash, the result depends on whether each path is a file or a folder.
  if (!content && !path.endsWith('/') && !to.endsWith('/')) return null;
  const target = posix.join(to.replace(/^@artifact/, ''), content ? '' : posix.basename(path));
  return { alias, from: toAbsolute(path), to: toAbsolute(target) };
}

const toAbsolute = (path: string): string => posix.resolve('/', path);
