import { posix } from 'node:path';
import { formatAge } from '../../domain/text/age.js';
import { redact } from '../../domain/text/redact.js';
import type { SeenChange } from '../../evidence/seen-changes.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { isSameValue } from '../compare/healthy-value.js';
import { parseManagerReport } from '../snapshot/process-facts.js';
import { getFact, HOST_FILES, isInDataDir, parseFactKey, type Snapshot } from '../snapshot/snapshot.js';
import { listNames } from './describe-edits.js';
import { listEdits } from './edits.js';
import { type FindPackages, listReplacedPrograms } from './packages.js';
import { findTime, isSinceBefore, type Sighting } from './sighting.js';

/** A first start this soon after a boot is part of it. */
const BOOT_START_MS = 5 * 60_000;

/** Lists what has happened to a node between two readings. What either of them lacks is not a change. */
export async function listNodeChanges(sighting: Sighting, findPackages: FindPackages): Promise<readonly SeenChange[]> {
  const { node, before, snapshot, secrets } = sighting;
  const links = listSwitchedLinks(sighting);
  const { container } = snapshot;
  const isRecreated = container && before.container && container.created !== before.container.created;
  // The files of a new release or a new container are no changes of their own.
  const isSeparate = (path: string) =>
    !links.some((link) => isWithin(path, link)) &&
    !snapshot.logFiles.includes(path) &&
    !(container && HOST_FILES.includes(path)) &&
    (!isRecreated || [...container.files, ...container.mountPoints].some((kept) => isWithin(path, kept)));
  const changes = [
    ...listReboots(sighting),
    ...listEdits(sighting, isSeparate),
    ...(await listReplacedPrograms(sighting, isSeparate, findPackages)),
    ...links.map((link) => describeRelease(sighting, link)),
    ...listContainerChanges(sighting),
    findRestart(sighting) ?? [],
  ];
  return changes
    .flat()
    .map((one) => ({ ...one, host: node.host, summary: redact(one.summary, { known: secrets }).text }));
}

/** A node is often named after its host, which must not seem to have restarted. */
function getName({ node: { name, host, runner }, snapshot }: Sighting): string {
  if (runner.kind !== 'unknown') return runner.name;
  return name === host ? (snapshot.process.name ?? 'its process') : name;
}

function listReboots(sighting: Sighting): readonly SeenChange[] {
  const { before, snapshot, clock, node } = sighting;
  if (!before.bootId || !snapshot.bootId || before.bootId === snapshot.bootId) return [];
  const summary = snapshot.container ? `the machine of ${node.host} was rebooted` : `${node.host} was rebooted`;
  return [{ ...findTime(sighting, clock.bootedAtMs), key: snapshot.bootId, kind: 'reboot', summary, isHostWide: true }];
}

function findRestart(sighting: Sighting): SeenChange | null {
  const { node, before, snapshot, clock } = sighting;
  const [old, { runId, startedAtMs }] = [before.process, snapshot.process];
  if (startedAtMs === null || old.startedAtMs === null || !isSinceBefore(sighting, startedAtMs)) return null;
  if (old.state === 'idle') return null;
  if (runId && old.runId ? runId === old.runId : startedAtMs <= old.startedAtMs) return null;
  if (old.startedAtMs < clock.bootedAtMs && startedAtMs - clock.bootedAtMs < BOOT_START_MS) return null;
  return {
    ...findTime(sighting, startedAtMs),
    // Without a service manager, the time of the start is calculated, and varies a little.
    key: `${node.name} ${node.runner.kind === 'unknown' ? runId : startedAtMs}`,
    kind: 'restart',
    summary: `${getName(sighting)} ${describeStart(sighting, startedAtMs)}`,
    series: `process ${node.name}`,
  };
}

/** systemd gives times in whole seconds, so the two halves of a restart can seem this far apart. */
const RESTART_GAP_MS = 2_000;

function describeStart(sighting: Sighting, startedAtMs: number): string {
  const { before, snapshot, records } = sighting;
  const automatic = (snapshot.process.restarts ?? 0) - (before.process.restarts ?? Number.POSITIVE_INFINITY);
  if (automatic > 0) return `exited, and was restarted automatically${automatic > 1 ? ` ${automatic} times` : ''}`;
  const { stoppedAtMs = startedAtMs } = parseManagerReport(records);
  const isAfterEarlierRun = stoppedAtMs >= (before.process.startedAtMs ?? 0);
  if (isAfterEarlierRun && startedAtMs - stoppedAtMs > RESTART_GAP_MS)
    return `was started ${formatAge(startedAtMs - stoppedAtMs)} after it had stopped`;
  return before.process.state === 'stopped' ? 'was started' : 'was restarted';
}

const getTarget = (snapshot: Snapshot, name: string): string | undefined =>
  getFact(snapshot, { kind: 'entry', name })?.match(/^symlink to (.+)/s)?.[1];

/** Packages and the system keep the links here. */
const SYSTEM_LINK = /^\/(usr\/(?!local\/|share\/)|s?bin\/|lib|etc\/alternatives\/|(var\/)?run\/)/;

/** Lists the links to a folder or a program that the node uses, such as `current`, that lead elsewhere now. */
function listSwitchedLinks({ before, snapshot }: Sighting): readonly string[] {
  const { workingDirectory, startFiles, paths } = snapshot.dependencies;
  const used = [...startFiles, ...paths, workingDirectory ?? '/'];
  return Object.keys(snapshot.inodes).filter((name) => {
    const target = snapshot.inodes[name]?.type === 'symlink' && getTarget(snapshot, name);
    if (!target || (getTarget(before, name) ?? target) === target) return false;
    if (SYSTEM_LINK.test(name) || isInDataDir(snapshot, name) || snapshot.logFiles.includes(name)) return false;
    const isFile = snapshot.inodes[posix.resolve(posix.dirname(name), target)]?.type === 'file';
    const isRelease = isFile
      ? getFact(snapshot, { kind: 'program', name })
      : !getFact(snapshot, { kind: 'file', name });
    return isRelease && used.some((path) => isWithin(path, name));
  });
}

function describeRelease(sighting: Sighting, link: string): SeenChange {
  const { before, snapshot } = sighting;
  const targets = [before, snapshot].map((one) => getTarget(one, link) ?? '');
  const names = targets.map((target) => posix.basename(target));
  const [previousRevision, revision] = names[0] === names[1] ? targets : names;
  const switchedAtMs = snapshot.inodes[link]?.changedAtMs;
  return {
    ...findTime(sighting, switchedAtMs),
    key: `${link} ${targets[1]} ${switchedAtMs}`,
    kind: 'release',
    summary: `release ${previousRevision} -> ${revision} at ${link}`,
    revision,
    previousRevision,
  };
}

/** Only the names of a container's settings are logged, because its environment may hold secrets. */
function listContainerChanges(sighting: Sighting): readonly SeenChange[] {
  const { node, before, snapshot } = sighting;
  if (!before.container || !snapshot.container) return [];
  const { created } = snapshot.container;
  const isRecreated = created !== before.container.created;
  const changed = [...new Set([before, snapshot].flatMap(({ facts }) => Object.keys(facts)))]
    .map(parseFactKey)
    .filter((fact) => {
      // A container that is down has left its networks.
      if (fact.kind !== 'unit' || (!isRecreated && fact.name.startsWith('Network.'))) return false;
      const [old, now] = [getFact(before, fact), getFact(snapshot, fact)];
      return old !== undefined && now !== undefined && !isSameValue(fact, old, now);
    })
    .map(({ name }) => name);
  const settings = changed.filter((name) => name !== 'Image' && name !== 'ImageName');
  const edited = settings.length > 0 ? [`${listNames(settings)} changed`] : [];
  const time = findTime(sighting, isRecreated ? Date.parse(created) : undefined);
  const key = `${node.name} ${isRecreated ? created : before.at}`;
  const name = `container ${getName(sighting)}`;
  if (!changed.includes('Image'))
    return edited.map((text) => ({ ...time, key, kind: 'edit', summary: `${name}: ${text}`, series: name }));
  const [previousRevision, revision] = [before, snapshot].map(({ facts }) =>
    changed.includes('ImageName')
      ? (facts['unit ImageName'] ?? '')
      : `${facts['unit ImageName']} (${facts['unit Image']?.replace(/^sha256:/, '').slice(0, 12)})`,
  );
  const summary = [`${name}: image ${previousRevision} -> ${revision}`, ...edited].join('; ');
  return [{ ...time, key, kind: 'release', summary, revision, previousRevision }];
}
