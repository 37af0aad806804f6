import { basename } from 'node:path/posix';
import type { Step } from '../domain/approval/proposal.js';
import {
  type ChangedUnit,
  type ChangeSite,
  type HostChange,
  isPathChange,
  isRecursive,
} from '../domain/changes/prepared.js';
import type { Difference } from '../domain/drift/comparison.js';
import type { Target } from '../domain/ids.js';
import type { Host } from '../host/host.js';
import { addsExecutedText, type ChangedFile, holdsProgram } from '../policy/changes/executed-text.js';
import { predictContent, traceFile } from '../policy/changes/file-history.js';
import { tightensMode } from '../policy/changes/path-guard.js';
import { type Refusal, reject } from '../policy/changes/refusal.js';
import { SECRET_PATTERNS } from '../policy/classifiers/restricted-paths.js';
import type { SelfScope } from '../policy/classifiers/self.js';
import type { InspectOptions } from './commands.js';
import { dependsOn, predictStatus } from './dependencies.js';
import { buildDiff } from './diff.js';
import { canCutOffHost, checkHostChange } from './effects.js';
import {
  type HealthyComparison,
  listHealthyLines,
  restoresHealthyValue,
  returnsFolderToService,
} from './healthy-state.js';
import { inspectChange } from './inspect.js';
import type { HostChangeInput, Inspection, PlacedChange } from './kinds/kind.js';
import { getHostKind } from './kinds.js';
import { checkChangeLevel, checkRootShell } from './permission.js';
import { buildHostStep } from './step.js';

/** After a change that could make it unreachable, the host rolls back unless Medic logs in this soon. */
const CONFIRM_SECONDS = 30;

export interface HostChangeRequest {
  readonly change: HostChange;
  readonly target: Target;
  readonly host: Host;
  /** The nodes on the host, with the names of their units, containers or lab processes. */
  readonly units: ReadonlyMap<Target, string>;
  readonly data: Pick<ChangeSite, 'dataDirs' | 'hasUnknownData' | 'dataOwners'>;
  readonly restored?: ChangeSite['restored'];
  readonly marks?: Pick<ChangeSite, 'recreation' | 'addsCode'>;
  /** The folder on the host in which this step saves the prior state, for its rollback. */
  readonly folder: string;
  readonly earlier: readonly HostChangeInput[];
  /** The plan's changes on the same host that have already run, if only the rest of the plan is being prepared. */
  readonly applied?: readonly HostChangeInput[];
  /** The changes of the ticket's other plans on the same host that are still in effect. */
  readonly appliedBefore?: readonly HostChangeInput[];
  /** Compares the target with its healthy state. If omitted, the healthy state is unknown. */
  readonly getComparison?: () => Promise<HealthyComparison>;
  readonly self: SelfScope;
  /** Replaces `inspectChange`, if the plan's changes have been inspected together. */
  readonly inspect?: typeof inspectChange;
  /** Replaces `CONFIRM_SECONDS`. */
  readonly confirmSeconds?: number;
}

/** Says where the change applies, as far as that is known before the host is read. A forbidden path is refused here. */
export async function draftSite(request: HostChangeRequest): Promise<ChangeSite | Refusal> {
  const { change, host, data, folder, self } = request;
  const limits = { self, confinedTo: host.control?.confinedTo };
  const unit = findUnit(request, 'unit' in change ? change.unit : undefined);
  const named: ChangeSite = {
    host: host.name,
    sudo: host.control?.sudo ?? false,
    folder,
    ...data,
    ...request.marks,
    ...(request.restored && { restored: request.restored }),
    ...(unit && { unit }),
  };
  const early = checkHostChange(change, named, limits) ?? checkChangeLevel(host, { change, site: named });
  return early ?? { ...named, ...(await chooseSkipped(request)) };
}

/** Reads the state that the change will replace. A forbidden path is refused before it is read. */
export async function prepareHostChange(request: HostChangeRequest, signal?: AbortSignal): Promise<Step | Refusal> {
  const { change, target, host, earlier, self, inspect: read = inspectChange } = request;
  const limits = { self, confinedTo: host.control?.confinedTo };
  const draft = await draftSite(request);
  if ('code' in draft) return draft;

  const follows = (site: ChangeSite) => earlier.some((other) => dependsOn({ change, site }, other));
  const inspect = (options: InspectOptions) =>
    read(host, { input: { change, site: draft, before: null }, ...options }, signal);
  let inspection = await inspect({ isDeferred: follows(draft) });
  const denial = inspection.journal ? null : await checkRootShell(host, { change, site: draft }, signal);
  if (denial) return denial;
  const located = completeSite(draft, inspection, request);
  // Resolving symbolic links and unit aliases may reveal that an earlier step changes the same file or unit. The state
  // that was just read will then be out of date when this step runs, so inspect again without reading it. If earlier
  // steps move the file into place, inspect it where it is now.
  const isDeferred = follows(located) || follows(draft);
  const origin = traceFile(located.realPath, earlier);
  if (isDeferred !== follows(draft) || origin.movedFrom !== undefined)
    inspection = await inspect({ isDeferred, origin: origin.movedFrom });
  const site = completeSite(draft, inspection, request);
  const refusal = checkHostChange(change, site, limits);
  if (refusal) return refusal;

  const input = { change, site, before: isDeferred ? null : (inspection.state ?? '') };
  const problem = inspection.problem ?? findProblem(input, inspection);
  if (problem !== null) return reject(problem);
  const file = { change, site, content: predictContent(origin, inspection.content), toContent: inspection.toContent };
  const marks = {
    ...(inspection.identity && !origin.isWritten && !site.restored && { identity: inspection.identity }),
    ...(inspection.copiedKib !== undefined && { copiedKib: inspection.copiedKib }),
    ...(holdsProgram(file) && { holdsProgram: true as const }),
    ...(await compareWithHealthy(file, input.before, request)),
  };
  const marked = { ...input, site: { ...site, ...marks } };
  return buildHostStep(marked, target, buildDiff(marked, inspection));
}

const getNoComparison = async (): Promise<HealthyComparison> => ({ differences: [] });

async function chooseSkipped({
  change,
  data,
  getComparison = getNoComparison,
}: HostChangeRequest): Promise<Pick<ChangeSite, 'skipped'>> {
  if (!isPathChange(change) || !isRecursive(change)) return {};
  return returnsFolderToService(change, data.dataOwners?.[0] ?? data, await getComparison())
    ? {}
    : { skipped: SECRET_PATTERNS };
}

/**
 * Checks whether a risky change restores the node's healthy state, which the policy takes into account. A change is
 * risky if it could disrupt the host's network traffic, or adds code or commands to a file.
 */
async function compareWithHealthy(
  file: ChangedFile & PlacedChange,
  before: string | null,
  { earlier, applied = [], appliedBefore = [], getComparison = getNoComparison }: HostChangeRequest,
): Promise<Pick<ChangeSite, 'addsCode' | 'restoresHealthy'>> {
  const { change, site } = file;
  if (getHostKind(change).mayDisturbTraffic?.(change, before))
    return restoresHealthyValue(change, site, (await getComparison()).differences) ? { restoresHealthy: true } : {};
  const addsCode = (differences: readonly Difference[]) =>
    addsExecutedText(file, [...appliedBefore, ...applied, ...earlier], {
      lines: listHealthyLines(change, site, differences),
      isRestoredBy: (step) => restoresHealthyValue(step.change, step.site, differences),
    });
  return addsCode([]) && addsCode((await getComparison()).differences) ? { addsCode: true } : {};
}

function findProblem(input: HostChangeInput, { skipped }: Inspection): string | null {
  const { change, site, before } = input;
  if (before === '' || (change.kind === 'control-unit' && !site.unit?.status))
    return 'the current state cannot be read';
  if (before === null || before !== getHostKind(change).wanted?.(change)) return null;
  return skipped.length > 0
    ? `only keys or files with hard links elsewhere would change, such as ${skipped[0]}: an operator must do this manually`
    : 'the requested value is already set: leave this step out';
}

const withSuffix = (name: string): string =>
  /\.(service|socket|timer|path|target|mount|automount|swap|slice|scope|device)$/.test(name) ? name : `${name}.service`;

/** If the change names no unit, the target's own unit is used. */
function findUnit({ change, target, host, units }: HostChangeRequest, named?: string): ChangedUnit | undefined {
  if (!getHostKind(change).actsOnUnit) return undefined;
  const manager = host.control?.manager ?? 'systemd';
  const isSystemd = manager.startsWith('systemd');
  const [member, name] =
    [...units].find(([node, unit]) =>
      named === undefined ? node === target : withSuffix(unit) === withSuffix(named),
    ) ?? [];
  if (member !== undefined && name !== undefined) return { name: isSystemd ? withSuffix(name) : name, manager, member };
  if (named === undefined) return undefined;
  return { name: withSuffix(named), manager: isSystemd ? manager : 'systemd', member: null };
}

function completeSite(draft: ChangeSite, inspection: Inspection, request: HostChangeRequest): ChangeSite {
  const { change, earlier, applied = [], confirmSeconds = CONFIRM_SECONDS } = request;
  const { journal, realPath, realTo, aliases, toAliases } = inspection;
  const named = draft.unit?.member === null && inspection.unit ? findUnit(request, inspection.unit) : draft.unit;
  const status = predictStatus({ ...draft, unit: named }, earlier) ?? inspection.status;
  const isActivation = getHostKind(change).activatesFiles?.(change, status);
  const activates = [...applied, ...earlier]
    .filter((other) => isPathChange(other.change))
    .map(({ site }) => basename(site.folder));
  const site: ChangeSite = {
    ...draft,
    dataDirs: [...new Set([...draft.dataDirs, ...inspection.dataDirs])].sort(),
    ...(journal && { journal }),
    ...(realPath && { realPath }),
    ...(realTo && { realTo }),
    ...(change.kind === 'set-mode' && tightensMode(inspection.state, change.mode) && { tightensMode: true }),
    ...(aliases.length > 0 && { aliases }),
    ...(toAliases.length > 0 && { toAliases }),
    ...(named && { unit: { ...named, ...(status && { status }) } }),
    ...(named && earlier.some((other) => ['move', 'mount'].includes(other.change.kind)) && { followsMove: true }),
    ...(isActivation && activates.length > 0 && { activates, reapplies: true }),
  };
  return canCutOffHost(change, site) ? { ...site, confirmSeconds } : site;
}
