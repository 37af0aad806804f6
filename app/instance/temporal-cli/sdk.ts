import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { compiledFile } from '../../../src/util/package-root.js';
import { type ExitStatus, startChild } from '../process/child.js';
import { installCli } from './install.js';
import { CLI_VERSION, type CliLookupResult } from './usable.js';

const FIRST_BYTE_TIMEOUT_MS = 10_000;
const DOWNLOAD_TIMEOUT_MS = 120_000;
const POLL_MS = 250;

export interface SdkDownload {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  /** The download script. Defaults to the one that uses the SDK. */
  readonly script?: string;
  readonly firstSignMs?: number;
}

/**
 * Downloads the CLI to `folder`/temporal through the Temporal SDK. The binary is copied out of the SDK's cache, which
 * keeps it for only a day. Gives up if the download has not started after 10 s, as when a firewall drops packets, or
 * has not finished after 2 min.
 */
export async function downloadWithSdk({
  folder,
  env,
  script = compiledFile('app/instance/temporal-cli/sdk-download.ts'),
  firstSignMs = FIRST_BYTE_TIMEOUT_MS,
}: SdkDownload): Promise<CliLookupResult> {
  const work = mkdtempSync(join(folder, 'sdk-'));
  const [arrivals, logFile] = [join(work, 'arrivals'), join(work, 'log')];
  mkdirSync(arrivals);
  try {
    const args = [script, arrivals, `v${CLI_VERSION}`];
    const child = startChild({ name: 'download', command: process.execPath, args, env, logFile });
    const late = await waitForDownload(child.ended, arrivals, firstSignMs);
    const exitStatus = await (late ? child.stop() : child.ended);
    const file = readdirSync(arrivals)[0];
    if (late || exitStatus.code !== 0 || !file)
      return { problem: late ?? describeFailure(exitStatus, readFileSync(logFile, 'utf8')) };
    return await installCli(join(arrivals, file), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Waits for the download to finish. Returns the reason if it times out. */
async function waitForDownload(
  ended: Promise<ExitStatus>,
  arrivals: string,
  firstSignMs: number,
): Promise<string | undefined> {
  const startedMs = performance.now();
  while (!(await Promise.race([ended, pause(Math.min(POLL_MS, firstSignMs))]))) {
    const tookMs = performance.now() - startedMs;
    if (tookMs > firstSignMs && readdirSync(arrivals).length === 0) return `no response within ${firstSignMs / 1000} s`;
    if (tookMs > DOWNLOAD_TIMEOUT_MS) return `the download did not finish within ${DOWNLOAD_TIMEOUT_MS / 1000} s`;
  }
  return undefined;
}

function describeFailure({ code, signal }: ExitStatus, output: string): string {
  const line = output.split('\n').find((text) => text.includes('Error')) ?? '';
  // Keep only the innermost cause. The error message repeats the URL at each level: `... for url (U): ... for url (U):
  // dns error: why]`.
  const cause = line
    .replace(/^.*\): /, '')
    .replace(/\].*$/, '')
    .trim();
  return cause.slice(0, 200) || `the download exited with ${signal ?? code}`;
}
