import { parseDocument } from 'yaml';
import * as z from 'zod';
import { getAlertKey, SentAlert } from '../../../src/agents/events/alertmanager.js';
import { groupBy } from '../../../src/util/group-by.js';

const Names = z.array(z.string()).catch([]);
const GroupedAlert = z.object({ labels: SentAlert.shape.labels, status: z.object({ mutedBy: Names }) });
const Groups = z.array(z.object({ alerts: z.array(GroupedAlert) })).catch([]);

/**
 * Returns the keys of the alerts that are muted on every one of their routes.
 *
 * @param groups - The reply of `/api/v2/alerts/groups`. The plain list calls a muted alert `active`.
 */
export function listMutedKeys(groups: unknown): string[] {
  const alerts = Groups.parse(groups).flatMap((group) => group.alerts);
  const isMuted = ({ status }: z.infer<typeof GroupedAlert>) => status.mutedBy.length > 0;
  if (!alerts.some(isMuted)) return [];
  return [...groupBy(alerts, ({ labels }) => getAlertKey(labels))].flatMap(([key, copies]) =>
    copies.every(isMuted) ? key : [],
  );
}

const Route = z.object({
  receiver: z.string().optional(),
  group_wait: z.string().optional(),
  mute_time_intervals: Names,
  active_time_intervals: Names,
  routes: z.array(z.unknown()).catch([]),
});
const Config = z.object({ route: z.unknown() });

const DEFAULT_GROUP_WAIT = '30s';
const MAX_DELAY_MS = 5 * 60_000;

/**
 * Returns the longest `group_wait` of each receiver's routes that have time intervals. Alertmanager marks a group as
 * muted only when it would first notify, which is after that wait.
 */
export function readMuteDelays(configYaml: string): ReadonlyMap<string, number> {
  const delays = new Map<string, number>();
  function visit(value: unknown, parentReceiver: string, parentWait: string): void {
    const route = Route.safeParse(value).data;
    if (!route) return;
    const { receiver = parentReceiver, group_wait: wait = parentWait } = route;
    if (route.mute_time_intervals.length + route.active_time_intervals.length > 0)
      delays.set(receiver, Math.max(delays.get(receiver) ?? 0, toDelayMs(wait)));
    for (const child of route.routes) visit(child, receiver, wait);
  }
  if (configYaml.includes('_time_intervals:')) visit(parseRootRoute(configYaml), '', DEFAULT_GROUP_WAIT);
  return delays;
}

function parseRootRoute(configYaml: string): unknown {
  try {
    return Config.parse(parseDocument(configYaml).toJS()).route;
  } catch {
    // The alerts are then taken without a delay.
    return undefined;
  }
}

/** Alertmanager prints a duration like `1m30s`. Any larger unit is above the limit. */
function toDelayMs(duration: string): number {
  const [match, minutes = 0, seconds = 0, ms = 0] = /^(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/.exec(duration) ?? [];
  return match ? Math.min(MAX_DELAY_MS, Number(minutes) * 60_000 + Number(seconds) * 1_000 + Number(ms)) : MAX_DELAY_MS;
}
