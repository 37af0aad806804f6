import type { Change } from '../../domain/changes/change.js';
import { describeChange, NETWORK_ENTRY_NAMES } from '../../domain/changes/describe.js';
import {
  type Comparison,
  type Difference,
  type FactKind,
  failsConfigCheck,
  isReplacedData,
  NETWORK_KINDS,
} from '../../domain/drift/comparison.js';
import { formatCountWithNoun, joinWithAnd } from '../../domain/render/format-values.js';
import { getFileName } from '../../domain/text/plain-text.js';
import type { RankedDifference } from '../rank/rank.js';
import { subtractAssignments } from '../rank/setting-names.js';
import { hasNewLineEndings } from '../rank/split-hunk.js';
import { parseMount } from '../values.js';
import type { Finding, SharedChange } from './causes.js';
import type { Suspect } from './explain.js';
import { listOtherParts } from './revert-edits.js';

const MAX_NAMED_NODES = 4;

export const nameNodes = (nodes: readonly string[]): string =>
  joinWithAnd(
    nodes.length <= MAX_NAMED_NODES
      ? nodes
      : [...nodes.slice(0, MAX_NAMED_NODES - 1), `${nodes.length - MAX_NAMED_NODES + 1} more nodes`],
  );

/** One label serves the whole list: `nginx on web-1 and web-2`. */
export const labelNodes = (nodes: readonly Comparison[]): string =>
  nameNodes(nodes.map(({ node, label = node }, at) => (at === 0 ? label : node)));

/**
 * Says in one sentence what changed and what that does to the node.
 *
 * @param victim - The node that failed, if the change is on other nodes.
 */
export function writeHeadline(
  [change, ...further]: readonly [SharedChange, ...SharedChange[]],
  victim?: string,
): string {
  const [
    {
      suspect: [first],
      comparison,
    },
    ...shared
  ] = change;
  const { kind, current, managedBy } = first.difference;
  if (kind === 'data' || isReplacedData(current))
    return `${comparison.label ?? comparison.node} has lost data that it had while it was healthy`;
  const listNodes = (findings: readonly Finding[]) => nameNodes(findings.map((one) => one.comparison.node));
  const down = change.filter((one) => one.comparison === comparison || one.comparison.process === 'failing');
  const running = victim ? 0 : shared.length + 1 - down.length;
  const names = further.map(([{ suspect }]) => nameChange(suspect[0]).replace(/ holds (.*), which$/, ' holding $1'));
  return [
    victim
      ? `${nameChange(first)} on ${listNodes(change)} blocks the traffic of ${victim}`
      : `${nameChange(first)} ${describeEffect(kind, { ...comparison, node: labelNodes(down.map((one) => one.comparison)) })}`,
    ...(managedBy?.stop
      ? [`${managedBy.name} keeps writing the file`]
      : managedBy?.madeChange
        ? [`${managedBy.name} made the change`]
        : []),
    ...(running > 0 ? [`${formatCountWithNoun(running, 'other node')} ${running === 1 ? 'has' : 'have'} it too`] : []),
    ...(names.length > 0
      ? [`${names.length === 1 ? 'a second cause is' : 'further causes are'} ${joinWithAnd(names)}`]
      : []),
  ].join(', and ');
}

export const nameHolder = (holder: string | null): string =>
  holder === null || holder === 'unknown' ? 'another process' : `the ${holder}`;

/** These can end a process that had started well. */
const RUNTIME_KINDS: readonly FactKind[] = ['unit', 'limit', 'setting', 'sysctl', 'space', 'job', 'clock'];

export const isFailingAtStart = (kind: FactKind, { process, startup, errors }: Comparison): boolean =>
  (process === 'failing' || startup === 'stuck') &&
  !RUNTIME_KINDS.includes(kind) &&
  !NETWORK_KINDS.includes(kind) &&
  (failsConfigCheck({ errors }) ||
    !errors.some(({ source, text }) => source === 'exit status' && /SIGKILL|oom|status 137/i.test(text)));

function describeEffect(kind: FactKind, comparison: Comparison): string {
  const { node, process, isCrashLooping } = comparison;
  if (isFailingAtStart(kind, comparison)) return `stops ${node} from starting`;
  if (process === 'failing') return isCrashLooping ? `keeps taking ${node} down` : `took ${node} down`;
  return NETWORK_KINDS.includes(kind) ? `disrupts the traffic of ${node}` : `makes ${node} unhealthy`;
}

/** Returns the words before a singular verb, such as `a change to port in app.toml`. */
function nameChange(ranked: RankedDifference): string {
  const { difference } = ranked;
  const { kind, healthy, current, movedTo } = difference;
  const name = getFileName(difference.name);
  const age = healthy === null ? 'new' : current === null ? 'missing' : 'changed';
  switch (kind) {
    case 'file':
    case 'program':
    case 'entry':
    case 'data':
      if (current === null && movedTo) return `moving ${name} away`;
      if (age !== 'changed') return `the ${age} ${namePathType(difference)} ${name}`;
      return nameEdit(ranked, name);
    case 'owner':
      return `a new owner of ${name}`;
    case 'mode':
      return `a change to the permissions of ${name}`;
    case 'attribute':
      return `a change to the file attributes of ${name}`;
    case 'mount':
      return nameMount(difference, name);
    case 'space':
      return current === 'full' ? 'a full disk' : 'a disk with no free inodes';
    case 'listener':
    case 'lock':
      return `${nameHolder(current)} holds ${kind === 'lock' ? 'a lock' : `port ${name}`}, which`;
    case 'limit':
      return `a change to the ${name} limit`;
    case 'unit':
      if (name.startsWith('Env.')) return `the ${age} environment variable ${name.slice('Env.'.length)}`;
      return name.startsWith('Network.')
        ? `the ${age} connection to the network ${name.slice('Network.'.length)}`
        : `a change to ${name}`;
    case 'sysctl':
    case 'setting':
      return `a change to ${name}`;
    case 'interface':
      return `a change to the ${name.endsWith(' mtu') ? 'MTU' : 'state'} of ${name.split(' ')[0]}`;
    case 'job':
      return `the ${age} job ${name}`;
    case 'account':
      return `a change to the account ${name}`;
    case 'certificate':
      return `the ${current === 'expired' || current === 'not yet valid' ? current : age} certificate ${name}`;
    case 'object':
      return `a change to ${difference.name}`;
    case 'clock':
      return 'a wrong clock';
    case 'ipset':
    case 'nft-set':
      return `a ${current === null ? 'missing member of' : 'ban in'} the firewall set ${name.split(' ')[kind === 'ipset' ? 0 : 2]}`;
    default:
      return `a ${age} ${NETWORK_ENTRY_NAMES[kind]}`;
  }
}

function namePathType({ healthy, current }: Difference): string {
  const value = current ?? healthy ?? '';
  return value.startsWith('symlink') ? 'link' : value === 'directory' ? value : 'file';
}

function nameMount({ healthy, current }: Difference, name: string): string {
  if (current === null) return `the missing mount of ${name}`;
  const [now, before] = [parseMount(current).options, parseMount(healthy).options];
  const option = ['ro', 'noexec'].find((one) => now.includes(one) && !before.includes(one));
  return `a ${option === 'ro' ? 'read-only' : (option ?? (healthy === null ? 'new' : 'changed'))} mount of ${name}`;
}

function nameEdit(ranked: RankedDifference, file: string): string {
  const { lines } = ranked;
  if (lines.some(hasNewLineEndings)) return `a change to Windows line endings in ${file}`;
  const setting = findSetting(ranked);
  if (setting === null) return `a change to ${file}`;
  const lastPart = setting.split('.').at(-1) ?? setting;
  const has = (side: 'healthy' | 'current') => lines.some((line) => line[side].join().includes(lastPart));
  if (has('healthy') === has('current')) return `a change to ${setting} in ${file}`;
  return has('current') ? `adding ${setting} to ${file}` : `removing ${setting} from ${file}`;
}

const SETTING_NAME = /^-{0,2}\w[\w.-]{1,50}$/;

/** Returns `null` unless the suspected edits concern exactly one setting. */
function findSetting({ lines, difference }: RankedDifference): string | null {
  if (difference.syntaxError) return null;
  const [before, after] = [lines.flatMap(({ healthy }) => healthy), lines.flatMap(({ current }) => current)];
  const assigned = [...subtractAssignments(after, before), ...subtractAssignments(before, after)];
  const keys = lines.flatMap(({ hunk }) => hunk.keys ?? []);
  const quotedFlags = [...after, ...before].flatMap((line) => /^\s*["'](--[\w.-]+)/.exec(line)?.[1] ?? []);
  const [name, ...others] = new Set([keys, assigned.map((one) => one.name), quotedFlags].find(areSettingNames));
  return name !== undefined && others.length === 0 ? name : null;
}

const areSettingNames = (names: readonly string[]): boolean =>
  names.length > 0 && names.every((name) => SETTING_NAME.test(name));

/** Says what the reverts of one change achieve. A plan's steps, which are shown with it, have the full paths and values. */
export function nameReverts(suspect: Suspect, reverts: readonly Change[], node: string): string {
  const job = suspect.find(({ difference }) => difference.managedBy?.stop)?.difference.managedBy;
  const own = reverts.filter((change) => !job?.stop?.includes(change));
  const [first = '', ...others] = own.map((change) => nameRevert(change, suspect, node));
  const [second = first] = others;
  const more = others.length === 1 && second !== first ? second : `revert ${countRelated(others.length)}`;
  return `${job ? `stop ${job.name}, ` : ''}${others.length > 0 ? `${first} and ${more}` : first}`;
}

export const countRelated = (count: number): string => `${count} related change${count === 1 ? '' : 's'}`;

function nameRevert(change: Change, suspect: Suspect, node: string): string {
  switch (change.kind) {
    case 'edit-file': {
      const edited = suspect.find(({ difference }) => difference.name === change.path);
      const isPartial = edited && listOtherParts(edited.difference.hunks ?? [], edited.lines).length > 0;
      const file = getFileName(change.path);
      return isPartial ? `revert ${findSetting(edited) ?? 'the faulty edit'} in ${file}` : `restore ${file}`;
    }
    case 'restore-file':
    case 'create-file':
    case 'create-directory':
    case 'set-symlink':
      return `restore ${getFileName(change.path)}`;
    case 'move':
      return change.to ? `move ${getFileName(change.to)} back` : `set ${getFileName(change.path)} aside`;
    case 'set-owner':
      return `restore the owner of ${getFileName(change.path)}`;
    case 'set-mode':
    case 'grant-owner-access':
      return `restore the permissions of ${getFileName(change.path)}`;
    case 'network':
      return `${change.operation === 'add' ? 'restore' : 'delete'} the ${NETWORK_ENTRY_NAMES[change.table]}`;
    case 'set-sysctl':
    case 'set-service-setting':
      return `restore ${change.name} on ${node}`;
    case 'control-unit':
      return change.recreate
        ? `revert the edit in ${getFileName(change.recreate.file)}, then recreate ${node}`
        : describeChange(change, node);
    case 'set-attribute':
    case 'mount':
      return describeChange({ ...change, path: getFileName(change.path) }, node);
    default:
      return describeChange(change, node);
  }
}
