import { createHash } from 'node:crypto';
import { createReadStream, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { ClaudeConfig } from '../../src/config/claude.js';
import type { Env } from '../../src/util/env.js';
import { packageRoot } from '../../src/util/package-root.js';
import { getMeasuredCommit } from './commit.js';
import type { BinaryIdentity } from './scoring/record.js';

/** Returns `undefined` if Medic does not run from a readable Git checkout. */
export function findOwnCommit(): string | undefined {
  try {
    return existsSync(join(packageRoot(), '.git')) ? getMeasuredCommit(packageRoot()) : undefined;
  } catch {
    return undefined;
  }
}

/** Identifies binaries by version and content, so that a published result needs no local paths. */
export const identifyBinaries = (files: Readonly<Record<string, string>>): Promise<readonly BinaryIdentity[]> =>
  Promise.all(
    Object.entries(files).map(async ([name, file]) => {
      const { stdout } = await execa(file, ['--version'], { reject: false, stdin: 'ignore', timeout: 30_000 });
      return { name, version: /version:\s*(\S+)/i.exec(stdout)?.[1] ?? null, sha256: await hashFile(file) };
    }),
  );

const hashes = new Map<string, string>();

/** Hashes each version of a file only once, because reading a large binary slows down trials that run in parallel. */
async function hashFile(file: string): Promise<string> {
  const { ino, ctimeMs } = statSync(file);
  const key = `${file} ${ino} ${ctimeMs}`;
  const known = hashes.get(key);
  if (known) return known;
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  const sha256 = hash.digest('hex');
  hashes.set(key, sha256);
  return sha256;
}

const HOSTED_APIS = { anthropic: 'the Anthropic API', bedrock: 'Amazon Bedrock', vertex: 'Vertex AI' };

/** A custom URL is never described as a hosted API, because Medic cannot know what server is behind it. */
export function describeModelEndpoint({ platform = { type: 'anthropic' } }: ClaudeConfig, env: Env): string {
  const url = platform.type === 'anthropic' ? env.ANTHROPIC_BASE_URL?.trim() : platform.url;
  return url || platform.type === 'gateway' ? 'a custom endpoint' : HOSTED_APIS[platform.type];
}
