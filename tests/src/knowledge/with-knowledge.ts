import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createKnowledgeBase, type KnowledgeBase } from '../../../src/knowledge/knowledge.js';
import { withHome } from '../evidence/home.js';

/** Runs `use` with a temporary directory that contains `files`, keyed by path, and a knowledge base that reads it. */
export const withKnowledge = <T>(
  files: Readonly<Record<string, string | Uint8Array>>,
  use: (knowledge: KnowledgeBase, folder: string) => Promise<T>,
): Promise<T> =>
  withHome(async (folder) => {
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(folder, path)), { recursive: true });
      await writeFile(join(folder, path), text);
    }
    return use(
      createKnowledgeBase(async () => folder),
      folder,
    );
  });
