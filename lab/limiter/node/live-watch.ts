import { statSync } from 'node:fs';
import { type Live, liveFile, readLive } from '../live.js';

const LOOK_EVERY_MS = 250;

/** Returns a getter for the live configuration, which is reloaded whenever the file changes. */
export function watchLive(dir: string, { onChange }: { readonly onChange: () => void }): () => Live {
  const stamp = () => statSync(liveFile(dir)).mtimeMs;
  let live = readLive(dir);
  let seen = stamp();
  setInterval(() => {
    const present = stamp();
    if (present === seen) return;
    seen = present;
    live = readLive(dir);
    onChange();
  }, LOOK_EVERY_MS);
  return () => live;
}
