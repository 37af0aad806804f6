import { posix } from 'node:path';
import type { FactKind, SpaceUser } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import type { NodeRunner } from '../../subject/members.js';
import type { Records } from './records.js';
import { CHURNING_NAME } from './snapshot.js';

export type Fact = readonly [kind: FactKind, name: string, value: string | null];

const CHURNING_SYSCTL =
  /^fs\.(dentry-state|(file|inode|aio)-(nr|state))|^kernel\.(ns_last_pid|hostname|tainted|version|perf_event_max_sample_rate|\w+_next_id|hung_task_detect_count)|_count$(?<!max_map_count)/;

export function parseSysctls(records: Records): readonly Fact[] {
  return records.outputLines('sysctl').flatMap((line): Fact[] => {
    const [, path, value = ''] = /^([\w/.-]+):(.*)$/.exec(line) ?? [];
    const name = path?.replace(/[/.]/g, (separator) => (separator === '/' ? '.' : '/'));
    return name && !CHURNING_SYSCTL.test(name) ? [['sysctl', name, value.slice(0, 200)]] : [];
  });
}

export function parseMounts(records: Records, paths: readonly string[]): readonly Fact[] {
  if (records.output('mount') === undefined) return [];
  const mounts = new Map(
    records.outputLines('mount').map((line) => {
      const [source, point = '', type, options = ''] = line.split(' ');
      const stable = options
        .split(',')
        .filter((option) => !/^(lowerdir|upperdir|workdir|fd|pgrp|pipe_ino)=/.test(option));
      const path = point.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
      return [path, `${source} ${type} ${stable.join(',')}`];
    }),
  );
  const longestFirst = [...mounts.keys()].sort((a, b) => b.length - a.length);
  const space = [...records.all('space')].flatMap(([directory, counts]): Fact[] => {
    const point = longestFirst.find((one) => isWithin(directory, one));
    return point && counts !== '' ? [['space', point, describeSpace(counts)]] : [];
  });
  return [...['/', ...paths].map((path): Fact => ['mount', path, mounts.get(path) ?? null]), ...space];
}

const GIB = 2 ** 30;

function describeSpace(counts: string): string {
  const [freeBlocks = 0, blocks = 0, blockBytes = 0, freeInodes = 0, inodes = 0] = counts.split(' ').map(Number);
  if (inodes > 0 && freeInodes < Math.min(16, inodes / 50)) return 'no free inodes';
  return freeBlocks < blocks / 50 && freeBlocks * blockBytes < GIB ? 'full' : 'ok';
}

/** These units run arbitrary programs, so a process in one is identified by its program name instead. */
const SESSION_UNIT = /^(sshd?|crond?|atd|rc-local|(ssh|sshd|user|getty|serial-getty)@.*)$/;

export const describeOwnHolder = (runner: NodeRunner): string | null =>
  runner.kind === 'systemd' ? `unit ${runner.name}` : null;

function describeHolder(records: Records, runner: NodeRunner, pid: string | undefined, socket = ''): string {
  const own = describeOwnHolder(runner);
  if (own && pid !== undefined && pid === records.output('pid')) return own;
  const lines =
    records
      .all('holder')
      .get(pid ?? '')
      ?.split('\n') ?? [];
  const program = lines.pop()?.trim();
  const groups = [...lines, / cgroup:(\S+)/.exec(socket)?.[1] ?? ''];
  const unit = groups.map((group) => /\/([^/]+)\.service$/.exec(group)?.[1]).find(Boolean);
  if (unit && !SESSION_UNIT.test(unit)) return `unit ${unit}`;
  // The listener on a socket unit's port is systemd itself. If the socket unit belongs to the node, do not report the
  // port as taken by another process.
  const [, socketUnit] = / cgroup:\S*\/([^/\s]+)\.socket\b/.exec(socket) ?? [];
  if (socketUnit && own && own !== `unit ${socketUnit}`) return `unit ${socketUnit}.socket`;
  return program ? `program ${program}` : 'unknown';
}

export function parseSpaceUsers(records: Records, runner: NodeRunner): ReadonlyMap<string, SpaceUser> {
  const describe = (path: string): SpaceUser => {
    const [pid, example] = [records.all('opened-by').get(path), records.all('largest').get(path)];
    return {
      path,
      isNewAndClosed: records.all('new-and-closed').has(path),
      ...(pid && { heldBy: describeHolder(records, runner, pid) }),
      ...(records.all('deleted').has(path) && { isDeleted: true }),
      ...(example && { example }),
    };
  };
  return new Map([...records.all('space-user')].map(([point, path]) => [point, describe(path)]));
}

export const parseLocks = (records: Records, runner: NodeRunner): readonly Fact[] =>
  [...records.all('lock')]
    .map(([path, pid]): Fact => ['lock', path, describeHolder(records, runner, pid)])
    .filter(([, path, holder]) => holder !== 'unknown' || !CHURNING_NAME.test(posix.basename(path)));

/** Returns what listens on each expected port, and any other ports that the node's process listens on. */
export function parseListeners(
  records: Records,
  runner: NodeRunner,
  expected: readonly number[],
): { readonly facts: readonly Fact[]; readonly ports: readonly number[] } {
  if (records.output('listeners') === undefined) return { facts: [], ports: expected };
  const own = describeOwnHolder(runner);
  const ownPid = records.output('pid');
  const sockets = records.outputLines('listeners').flatMap((line) => {
    const port = Number(/^LISTEN \d+ \d+ \S*:(\d+) /.exec(line)?.[1]);
    const pids = [...line.matchAll(/,pid=(\d+),/g)].map(([, pid]) => pid);
    const isMain = ownPid !== undefined && pids.includes(ownPid);
    const holder = describeHolder(records, runner, isMain ? ownPid : pids[0], line);
    return port > 0 ? [{ port, holder, isOwn: isMain || holder === own }] : [];
  });
  const ownPorts = sockets.filter(({ isOwn }) => isOwn).map(({ port }) => port);
  const ports = [...new Set([...expected, ...ownPorts])].slice(0, 32);
  const facts = ports.flatMap((port): Fact[] => {
    const here = sockets.filter((socket) => socket.port === port);
    const holder = (here.find(({ isOwn }) => isOwn) ?? here[0])?.holder ?? null;
    // Omit a port whose holder is unknown while the node's process is running, because that process may be the holder.
    return holder === 'unknown' && ownPid !== undefined ? [] : [['listener', `tcp/${port}`, holder]];
  });
  return { facts, ports };
}

export interface HostClock {
  readonly nowMs: number;
  readonly bootedAtMs: number;
  /** The host's time zone, such as `+0100`. */
  readonly zone: string;
  /** How far the host's clock is ahead of Medic's, beyond what the command's running time could explain. */
  readonly offsetMs: number;
}

/** Parses the time that a host reported. The host read its clock between `fromMs` and `toMs` by Medic's clock. */
export function parseClock(records: Records, fromMs: number, toMs: number): HostClock {
  const [seconds = '', zone = '+0000', uptime = ''] = (records.output('clock') ?? '').split(' ');
  const nowMs = Math.round(Number.parseFloat(seconds) * 1000) || fromMs;
  const offsetMs = nowMs - Math.min(Math.max(nowMs, fromMs), toMs);
  return { nowMs, zone, offsetMs, bootedAtMs: nowMs - Number(uptime) * 1000 };
}

const MAX_CLOCK_OFFSET_MS = 2_000;

export const describeClock = ({ offsetMs }: HostClock): string =>
  Math.abs(offsetMs) < MAX_CLOCK_OFFSET_MS ? 'ok' : `${offsetMs > 0 ? '+' : ''}${Math.round(offsetMs / 1000)} s`;
