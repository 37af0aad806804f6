import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join, resolve, sep } from 'node:path';
import { runProgram } from './run-program.js';

export const CLI_VERSION = '1.9.1';

/** The oldest accepted CLI version. Medic has not been tested with an older one. */
export const MIN_CLI_VERSION = '1.9.1';

const VERSION_TIMEOUT_MS = 10_000;

/** A working Temporal CLI of a supported version. */
export interface TemporalCli {
  /** Absolute path of the executable. */
  readonly path: string;
  readonly version: string;
}

/** The result of looking for the Temporal CLI in one place: a usable CLI, or the reason that there is none. */
export type CliLookupResult = { readonly cli: TemporalCli } | { readonly problem: string };

/** Checks a CLI by running it to get its version. The CLI is given as a path or as a name to look up on PATH. */
export async function checkCli(command: string, env: NodeJS.ProcessEnv = process.env): Promise<CliLookupResult> {
  const path = locate(command, env.PATH ?? '');
  if (!path) return { problem: command.includes(sep) ? 'no executable file at that path' : `no \`${command}\` found` };
  const { code, output } = await runProgram(path, ['--version'], { env, withinMs: VERSION_TIMEOUT_MS });
  const version = /temporal version (\d+\.\d+\.\d+)/.exec(output)?.[1];
  if (code !== 0 || !version) return { problem: `${path} --version did not return a Temporal CLI version` };
  if (!isNewEnough(version)) return { problem: `${path} is ${version}, older than ${MIN_CLI_VERSION}` };
  return { cli: { path, version } };
}

/** Compares versions numerically, so 1.10.0 is newer than 1.9.1. */
export const isNewEnough = (version: string): boolean =>
  version.localeCompare(MIN_CLI_VERSION, 'en', { numeric: true }) >= 0;

function locate(command: string, searchPath: string): string | undefined {
  if (command.includes(sep)) return asExecutablePath(resolve(command));
  const folders = searchPath.split(delimiter).filter(Boolean);
  return folders.map((folder) => asExecutablePath(resolve(join(folder, command)))).find(Boolean);
}

function asExecutablePath(path: string): string | undefined {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile() ? path : undefined;
  } catch {
    return undefined;
  }
}
