import { parse } from 'unbash';
import type { Refusal } from './shell/text.js';
import { type FlatArgv, flattenScript, type ParseRejection } from './shell/walk.js';

/** Every argv that a command line would run, and any reasons to refuse it. */
export interface ParsedCommand {
  readonly commands: readonly FlatArgv[];
  /** Empty if the command list is known to be complete. Any refusal makes the command `forbidden`. */
  readonly refusals: readonly Refusal[];
  /** Reasons that an otherwise read-only command line needs approval. */
  readonly checkAliases: readonly ParseRejection[];
}

/**
 * Flattens a command line into every argv that would run. This covers pipes, lists, loops, substitutions, and scripts
 * inside `sh -c`, `docker exec`, `ssh`, `env`, `xargs`, `trap` and similar. The line is parsed as bash parses it, so it
 * must be run unchanged by `bash --noprofile --norc -c`.
 *
 * Fails closed. The parser is tolerant, so any error at any nesting level is a refusal. So is any construct that could
 * run or redefine something outside the list. A refused command may still list what was found, for display.
 */
export function parseCommand(command: string): ParsedCommand {
  const out = { commands: [] as FlatArgv[], refusals: [] as Refusal[], checkAliases: [] as ParseRejection[] };
  flattenScript(command, { shell: 'bash', where: [], depth: 0, isShared: false, times: 1 }, out);
  if (out.refusals.length === 0 && parse(command).commands.length === 0) {
    out.refusals.push({ code: 'MEDIC_POLICY_PARSE', reason: 'the command line is empty' });
  }
  return out;
}
