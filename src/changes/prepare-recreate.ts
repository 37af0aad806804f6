import { dirname } from 'node:path/posix';
import type { Step } from '../domain/approval/proposal.js';
import type { Recreation, TextEdit } from '../domain/changes/change.js';
import type { RestoredFile } from '../domain/changes/prepared.js';
import type { Difference } from '../domain/drift/comparison.js';
import { formatFirst } from '../domain/render/format-values.js';
import { failure, type Result, success } from '../domain/result.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { changesExecutedText, listChangedKeys, listOtherChanges, listWidenedKeys } from '../policy/changes/compose.js';
import { forbid, type Refusal, reject } from '../policy/changes/refusal.js';
import { isWithin } from '../policy/classifiers/paths.js';
import type { OpenSubject } from '../subject/type.js';
import { planComposeEdits } from './compose-edits.js';
import { type ComposeSurvey, type ComposeTarget, readComposeFile, surveyCompose } from './compose-survey.js';
import { formatEdit } from './kinds/files.js';
import { checkChangeLevel } from './permission.js';
import { type HostChangeRequest, prepareHostChange } from './prepare-host.js';

type RecreateRequest = HostChangeRequest & Pick<OpenSubject, 'planRestoration'>;

const MAX_LISTED = 10;

/** Judges the container that Compose would create. The step runs only if the project still resolves to the same. */
export async function prepareRecreate(
  { file, edits }: Recreation,
  request: RecreateRequest,
  signal?: AbortSignal,
): Promise<Step | Refusal> {
  const { host, change, data, folder } = request;
  const unit = request.units.get(request.target);
  if (!unit || host.control?.manager !== 'docker') return reject('the node does not run in a Docker container');
  const denial = checkChangeLevel(host, { change, site: { host: host.name, sudo: false, folder, ...data } });
  if (denial) return denial;
  const target = { host, unit, file, signal };
  const content = await planContent(target, edits, request);
  if (!content.ok) return reject(content.why);
  const { pieces } = content.value;
  const found = await surveyCompose(target, pieces);
  if (!found.ok) return reject(found.why);
  const survey = found.value;
  const { differences = [] } = (await request.getComparison?.()) ?? {};
  const refusal = checkEnvFile(file, survey) ?? checkRecreation(survey, differences, data.dataDirs);
  if (refusal) return refusal;
  const { hunks = [] } = differences.find(({ name }) => name === file) ?? {};
  const isRevert = edits.every((edit) =>
    hunks.some(({ revert }) => revert?.old === edit.old && revert.new === edit.new),
  );
  const marks = {
    recreation: { pieces, resolved: survey.resolved },
    ...(!isRevert && changesExecutedText(survey.before, survey.after) && { addsCode: true as const }),
  };
  const step = await prepareHostChange({ ...request, marks }, signal);
  if ('code' in step || !step.change) return step;
  const diff = [...describeEffects(survey), ...content.value.diff, ...step.change.diff];
  return { ...step, change: { ...step.change, diff } };
}

async function planContent(
  target: ComposeTarget,
  edits: readonly TextEdit[],
  { planRestoration, target: node }: RecreateRequest,
): Promise<Result<{ readonly pieces: RestoredFile['pieces']; readonly diff: readonly string[] }>> {
  if (target.file === '') return edits.length > 0 ? failure('edits need a file') : success({ pieces: [], diff: [] });
  if (edits.length === 0) {
    const found = await planRestoration?.(node, target.file, target.signal);
    if (!found?.ok) return failure(found?.why ?? 'the node has no healthy snapshot');
    const { value } = found;
    return 'pieces' in value ? success(value) : failure('it is not a Compose file');
  }
  const text = await readComposeFile(target);
  const pieces = text.ok ? planComposeEdits(target.file, text.value, edits) : text;
  return pieces.ok ? success({ pieces: pieces.value, diff: edits.flatMap((edit) => formatEdit(edit)) }) : pieces;
}

/** Env files are found by their names in the project's text, so one may belong to something else on the machine. */
export const checkEnvFile = (file: string, { before, after }: ComposeSurvey): Refusal | null =>
  /^$|\.ya?ml$/.test(file) || listChangedKeys(before.services, after.services).length > 0
    ? null
    : reject(`the change to ${file} has no effect on the Compose project`);

export function checkRecreation(
  survey: ComposeSurvey,
  differences: readonly Difference[],
  dataDirs: readonly string[],
): Refusal | null {
  const { service, container, before, after, image } = survey;
  const now = {
    ...container.HostConfig,
    User: container.Config.User ?? '',
    Mounts: container.Mounts.map(({ Source, Destination, RW }) => `${Source}:${Destination}:${RW ? 'rw' : 'ro'}`),
  };
  const changed = differences.flatMap(({ kind, name, healthy, basis, wasHealthyWith }) =>
    kind === 'unit' && basis === 'snapshot' && !wasHealthyWith && healthy !== null
      ? [[name, healthy === 'null' ? null : (parseJsonOrUndefined(healthy) ?? healthy)]]
      : [],
  );
  const healthy = { ...now, ...Object.fromEntries(changed) };
  // A rollback creates a container from the current files, which may have edits that were never applied.
  for (const project of [after, before]) {
    const defined = project.services[service];
    const services = { [service]: { ...defined, user: defined?.user ?? image.Config.User ?? '' } };
    const widened = listWidenedKeys({ ...project, services }, service, [now, healthy]);
    if (widened.length > 0)
      return forbid(
        `${project === after ? 'the step' : 'a rollback'} could give ${service} privileges, mounts or ports that it does not have: ${widened.join(', ')}`,
      );
    if ((defined?.scale ?? defined?.deploy?.replicas ?? 1) !== 1) return reject(`${service} must have one container`);
  }
  if (before.services[service]?.container_name !== after.services[service]?.container_name)
    return reject('the container must keep its name');
  const others = listOtherChanges(before, after, service);
  if (others.length > 0) return reject(`the step also changes ${others.join(', ')}: edit only the lines of ${service}`);
  const lost = listLostFiles(survey).find((path) => dataDirs.some((directory) => isWithin(dirname(path), directory)));
  if (lost) return forbid(`${lost} is data that is in no volume, and would be lost with the container`);
  const detached = listDetached(survey).find(
    ({ Source, Destination }) =>
      String(healthy.Mounts).includes(`${Source}:${Destination}:`) &&
      dataDirs.some(
        (directory) =>
          isWithin(directory, Destination) || isWithin(Destination, directory) || isWithin(directory, Source),
      ),
  );
  if (detached) return forbid(`${service} would start without its data in ${detached.Destination}`);
  const blank = Object.entries(after.services[service]?.environment ?? {}).find(
    ([name, value]) =>
      !value && before.services[service]?.environment?.[name] === value && parseEnvironment(container)[name],
  );
  return blank ? reject(`${blank[0]} would lose its value, which is in none of the project's files`) : null;
}

const parseEnvironment = ({ Config }: ComposeSurvey['image']): Readonly<Record<string, string>> =>
  Object.fromEntries((Config.Env ?? []).map((entry) => entry.split(/=(.*)/s)));

function listLostFiles({ written, container }: ComposeSurvey): readonly string[] {
  const kept = new Set([
    ...written.map((path) => dirname(path)),
    ...container.Mounts.map(({ Destination }) => Destination),
  ]);
  const isScratch = (path: string) => Number(/^(\/var)?\/(tmp|run|cache|log)\//.test(path));
  return written.filter((path) => !kept.has(path)).sort((a, b) => isScratch(a) - isScratch(b));
}

function listDetached({ service, container, after }: ComposeSurvey) {
  const { volumes = [] } = after.services[service] ?? {};
  return container.Mounts.filter(({ Source, Destination, RW }) => {
    const { source, type } = volumes.find(({ target }) => target === Destination) ?? {};
    // Compose hands an anonymous volume on to the new container.
    if (!source) return RW && (type === 'tmpfs' || !/\/[0-9a-f]{64}\/_data$/.test(Source));
    return RW && Source !== source && !Source.endsWith(`/${after.volumes?.[source]?.name}/_data`);
  });
}

export function describeEffects(survey: ComposeSurvey): readonly string[] {
  const { service, container, after, image } = survey;
  const { environment = {} } = after.services[service] ?? {};
  const set = Object.entries(environment).map(([name, value]) => [name, value?.replaceAll('$$', '$')]);
  return Object.entries({
    'lost with the old container, even after a rollback': listLostFiles(survey),
    'kept, but no longer mounted in the same place': listDetached(survey).map(({ Source }) => Source),
    'variables that change': listChangedKeys(parseEnvironment(container), {
      ...parseEnvironment(image),
      ...Object.fromEntries(set),
    }),
    'another image will run': image.Id === container.Image ? [] : [after.services[service]?.image ?? image.Id],
  }).flatMap(([label, names]) => (names.length > 0 ? `${label}: ${formatFirst(names, MAX_LISTED)}` : []));
}
