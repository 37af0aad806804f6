import { toCanonicalJson } from '../../../src/domain/canonical.js';
import type { HostSettings } from '../../../src/host/settings.js';
import { groupBy } from '../../../src/util/group-by.js';
import { hashText } from '../../../src/util/hash-text.js';
import type { Roster } from '../../../workflows/contract.js';
import { mapPhysicalMachines } from '../../config/hosts.js';
import { type Estate, planImplicitSubjects } from '../../config/implicit-subjects.js';

/** A worker, as the others know it. Its `name` stays the same when it restarts. */
export interface Member {
  readonly name: string;
  /** The ID of its process's heartbeat workflow. */
  readonly heartbeat: string;
  readonly roster: Roster;
}

interface Placed {
  readonly name: string;
  readonly hosts?: readonly HostSettings[];
  readonly kubernetes?: { readonly url?: string; readonly kubeconfig?: unknown; readonly namespace?: string };
}

const listPlaces = ({ hosts = [], kubernetes }: Placed): string[] => [
  ...mapPhysicalMachines(hosts).values(),
  ...(kubernetes ? [JSON.stringify([kubernetes.url, kubernetes.kubeconfig, kubernetes.namespace])] : []),
];

/**
 * Groups the subjects that share a machine or a namespace, directly or through others. A group is named after its first
 * declared service, so that it keeps its owner when hosts come and go.
 *
 * @param others - Names that have no place, such as that of a lab.
 */
export function buildRoster(estate: Estate, others: readonly string[]): Roster {
  const implicit = [...planImplicitSubjects(estate).byName.values()].map(({ name, host, tools, hasWorkloads }) => ({
    name,
    hosts: host && [host],
    kubernetes: hasWorkloads && tools.kubernetes,
  }));
  const byName = (a: Placed, b: Placed) => (a.name < b.name ? -1 : 1);
  const placed: Placed[] = [...estate.subjects.toSorted(byName), ...implicit.sort(byName)];
  const parents = placed.map((_, at) => at);
  const findRoot = (start: number): number => {
    let root = start;
    while (parents[root] !== root) root = parents[root] ?? root;
    parents[start] = root;
    return root;
  };
  const firstAt = new Map<string, number>();
  for (const [at, subject] of placed.entries())
    for (const place of listPlaces(subject)) {
      const roots = [findRoot(at), findRoot(firstAt.get(place) ?? at)];
      parents[Math.max(...roots)] = Math.min(...roots);
      firstAt.set(place, at);
    }
  const groups = [...groupBy(placed.entries(), ([at]) => findRoot(at)).values()];
  const known = new Set(placed.map(({ name }) => name));
  return [
    ...groups.map((group) => group.map(([, { name }]) => name)),
    ...others.flatMap((name) => (known.has(name) ? [] : [[name]])),
  ];
}

/** Names the jobs that one worker does for all those with the same services, such as polling Alertmanager. */
export const getDutyName = ({ subjects, tools }: Estate, scope: string): string =>
  `duty.${hashText(toCanonicalJson([scope, subjects.map(({ name }) => name).sort(), tools?.alertmanager?.url ?? '']))}`;

/**
 * Gives each subject to one of the workers that have it, by rendezvous hashing. All workers reach the same result without
 * asking each other, and only the subjects of a worker that leaves, or the share of one that joins, change owner.
 *
 * @returns The name of each subject's owner.
 */
export function assignOwners(members: readonly Member[]): ReadonlyMap<string, string> {
  const entries = members
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap(({ name, roster }) => roster.flatMap((group) => group.map((subject) => ({ subject, name, group }))));
  return new Map(
    [...groupBy(entries, ({ subject }) => subject)].map(([subject, candidates]) => {
      // Workers can differ on a group while a change of medic.yaml or the inventory spreads. The first one decides.
      const key = candidates[0]?.group[0];
      const ranked = candidates.map(({ name }) => `${hashText(`${key} ${name}`)} ${name}`).sort();
      return [subject, ranked[0]?.split(' ')[1] ?? ''];
    }),
  );
}
