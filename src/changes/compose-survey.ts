import { createHash } from 'node:crypto';
import type { RestoredFile } from '../domain/changes/prepared.js';
import { failure, type Result, success } from '../domain/result.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { explainMissingExitCode, runAndCollect } from '../host/collect.js';
import { MAX_COMPOSE_BYTES } from '../host/container/compose.js';
import type { Host } from '../host/host.js';
import type { ComposeProject } from '../policy/changes/compose.js';
import { quote } from '../util/quote.js';
import { buildPreviewPart } from './scripts/compose.js';
import { formatVariables, readScripts } from './scripts/frame.js';

interface Inspected {
  readonly Id: string;
  readonly Config: { readonly User?: string; readonly Env?: readonly string[] | null };
}

/** A container, and what Compose would replace it with. It holds secrets, and must not be stored. */
export interface ComposeSurvey {
  readonly service: string;
  readonly container: Inspected & {
    readonly Image: string;
    readonly HostConfig: Readonly<Record<string, unknown>>;
    readonly Mounts: readonly { readonly Source: string; readonly Destination: string; readonly RW: boolean }[];
  };
  /** The paths that were added or changed in the writable layer. */
  readonly written: readonly string[];
  readonly before: ComposeProject;
  readonly after: ComposeProject;
  /** The checksum of `after`. */
  readonly resolved: string;
  readonly image: Inspected;
}

export interface ComposeTarget {
  readonly host: Host;
  readonly unit: string;
  readonly file: string;
  readonly signal?: AbortSignal;
}

const TIMEOUT_MS = 30_000;
const MAX_BYTES = 4 * 1024 * 1024;

/** Finds the project, and then runs `body`, which may call the functions of compose-survey.sh. */
async function run(
  { host, unit, file, signal }: ComposeTarget,
  body: string,
  pieces: RestoredFile['pieces'] = [],
): Promise<Result<string>> {
  const part = buildPreviewPart(file, pieces);
  const script = [
    formatVariables([part]),
    `unit=${quote(unit)}`,
    part.functions,
    readScripts('containers/compose-survey.sh'),
    'locate_project',
    body,
  ].join('\n');
  const command = `${host.control?.sudo ? 'sudo -n ' : ''}bash -c ${quote(script)} 2> /dev/null`;
  const { outcome, output } = await runAndCollect(
    host,
    { command, timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES },
    signal,
  );
  if (outcome.bytes > MAX_BYTES) return failure('the project and the changes in its container take over 4 MiB to list');
  if (outcome.exitCode === 0) return success(output);
  const message = outcome.exitCode === 1 && output.split('\0').at(-1);
  return failure(explainMissingExitCode(outcome) ?? toOneLine(message || 'the project cannot be read', 400));
}

export async function readComposeFile(target: ComposeTarget): Promise<Result<string>> {
  const text = await run(target, 'print_file');
  return text.ok && text.value.length > MAX_COMPOSE_BYTES ? failure(`${target.file} is larger than 128 KiB`) : text;
}

/** Resolves the project as it is, and with `pieces` in place of the file. It changes nothing. */
export async function surveyCompose(
  target: ComposeTarget,
  pieces: RestoredFile['pieces'],
): Promise<Result<ComposeSurvey>> {
  const output = await run(target, 'survey_project', pieces);
  if (!output.ok) return output;
  const [service = '', inspected = '', layer = '', ...texts] = output.value.split('\0');
  const [before, after] = texts.map(
    (text) => parseJsonOrUndefined(text) as (ComposeProject & { name: string }) | undefined,
  );
  const [container] = (parseJsonOrUndefined(inspected) ?? []) as ComposeSurvey['container'][];
  if (!container || !before?.services?.[service] || !after?.services?.[service])
    return failure(`the project must define ${service} both before and after the step`);
  const name = after.services[service].image ?? `${after.name}-${service}`;
  const found = await run(target, `docker image inspect -- ${quote(name)}`);
  const [image] = ((found.ok && parseJsonOrUndefined(found.value)) || []) as Inspected[];
  if (!image) return failure(`the image of ${service} was not found on the machine, and Medic does not pull or build`);
  const resolved = createHash('sha256')
    .update(texts[1] ?? '')
    .digest('hex')
    .slice(0, 16);
  return success({ service, container, written: layer.match(/(?<=^[AC] ).+/gm) ?? [], before, after, resolved, image });
}
