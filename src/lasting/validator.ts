import { pickQuote } from '../domain/diagnosis/quote.js';
import { redact } from '../domain/text/redact.js';
import { listSandboxOptions } from '../drift/compare/config-check.js';
import type { Snapshot } from '../drift/snapshot/snapshot.js';
import { explainMissingExitCode, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import { withRootShell } from '../host/root-shell.js';
import type { ServiceDefinition } from '../subject/definition.js';
import type { ConfigCheck, NodeDescription } from '../subject/members.js';
import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';

/** `unavailable` will not change by itself, whereas `interrupted` is worth another attempt. */
export type Validation =
  | { readonly verdict: 'valid' }
  | { readonly verdict: 'invalid'; readonly line: string }
  | { readonly verdict: 'unavailable' | 'interrupted'; readonly why: string };

/** A service's own test of whether a running node would start with the files that are on its disk now. */
export interface Validator {
  /** Matches the files that it reads. If omitted, the service has not said. */
  readonly reads?: RegExp;
  buildCommand(running: Snapshot): string;
  judge(exitCode: number, lines: readonly string[]): Validation;
}

const TIMEOUT_SECONDS = 30;
const MAX_OUTPUT_BYTES = 16 * 1024;
const MAX_LINE_CHARS = 300;
/** The shell's exit codes for a program that it cannot execute or find. */
const NOT_STARTED = [126, 127];
/** Before systemd 236, `systemd-run` rejects the options that the sandbox needs. */
const LAUNCHER_ERROR = /^(sudo|sudo-rs|runuser|systemd-run): |^Failed to (start transient|connect to bus)/;

export function findValidator(
  { findOperation }: Pick<ServiceDefinition<unknown>, 'findOperation'>,
  state: unknown,
  { name, configCheck, runner, sudo }: NodeDescription,
): Validator | null {
  const operation = findOperation?.(state, name, 'validate');
  // No one approves this run, so it must be harmless by the service's own declaration.
  if (operation?.ok && !operation.value.stops && !operation.value.irreversible)
    return {
      buildCommand: () => (sudo ? withRootShell(operation.value.command) : operation.value.command),
      judge: judgeByExitCode,
    };
  return configCheck && runner.kind === 'systemd' ? buildProgramValidator(configCheck, sudo) : null;
}

export async function validate(
  validator: Validator,
  running: Snapshot,
  { host, secrets, signal }: { host: Host; secrets: readonly string[]; signal?: AbortSignal },
): Promise<Validation> {
  const command = validator.buildCommand(running);
  const request = { command, timeoutMs: (TIMEOUT_SECONDS + 5) * 1000, maxBytes: MAX_OUTPUT_BYTES };
  const { outcome, output } = await runAndCollect(host, request, signal);
  const lines = redact(output, { known: secrets })
    .text.split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const { exitCode } = outcome;
  const why = explainMissingExitCode(outcome);
  if (why !== null || exitCode === null) return { verdict: 'interrupted', why: `the validator did not finish: ${why}` };
  // sudo also prints warnings, after which the command runs, so only the last line shows a refusal.
  const last = lines.at(-1) ?? `exit status ${exitCode}`;
  if (NOT_STARTED.includes(exitCode) || (exitCode !== 0 && LAUNCHER_ERROR.test(last)))
    return { verdict: 'unavailable', why: `the validator could not be run: ${last}` };
  return validator.judge(
    exitCode,
    lines.filter((line) => !LAUNCHER_ERROR.test(line)),
  );
}

const REMARK = /\[(warn|notice|info)\]|\b(warning|notice):/i;
const COMPLAINT = /emerg|error|fatal|fail|invalid|unknown|unrecogni[sz]ed|unexpected|outside|missing|cannot|denied/i;

function judgeByExitCode(exitCode: number, lines: readonly string[]): Validation {
  if (exitCode === 0) return { verdict: 'valid' };
  const said = lines.filter((line) => !REMARK.test(line));
  // The first complaint names the setting. Later ones only say that the test failed.
  return reject(said.find((line) => COMPLAINT.test(line)) ?? said[0] ?? `exit status ${exitCode}`);
}

const TIMESTAMP = /^\d{4}[-/]\d\d[-/]\d\d[ T]\d\S* ([A-Z]{3,4} )?(\[\d+\] )?/;

const reject = (line: string): Validation => ({
  verdict: 'invalid',
  line: line.length > MAX_LINE_CHARS ? pickQuote(line) : line.replace(TIMESTAMP, ''),
});

/** Repeats the running process's own command line with the check's flag, as its user and in a read-only sandbox. */
function buildProgramValidator({ program, flag, file, acceptance, rejection }: ConfigCheck, sudo: boolean): Validator {
  return {
    reads: file,
    buildCommand({ process, dependencies }) {
      const pid = Number.parseInt(process.runId ?? '', 10);
      const user = dependencies.user?.split(':')[0] ?? 'nobody';
      const options = listSandboxOptions({ user, directory: dependencies.workingDirectory, seconds: TIMEOUT_SECONDS });
      const variables = `pid=${pid} program=${quote(program)} flag=${quote(flag)} sandbox=(${options})`;
      const script = `${variables}\n${readShellFile('src/lasting/validate-program.sh')}`;
      return sudo ? `sudo -n bash -c ${quote(script)}` : script;
    },
    judge(exitCode, lines) {
      if (lines.some((line) => acceptance.test(line))) return { verdict: 'valid' };
      const line = lines.find((one) => rejection.test(one));
      // A failed write is caused by the sandbox, and says nothing about the configuration.
      if (line !== undefined && !/read-?only ?file/i.test(line)) return reject(line);
      const why = `${program} ${flag} gave no verdict: ${pickQuote(lines.join('\n')) || `exit status ${exitCode}`}`;
      return { verdict: lines.length === 0 ? 'interrupted' : 'unavailable', why };
    },
  };
}
