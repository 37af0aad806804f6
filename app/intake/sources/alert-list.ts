import type * as z from 'zod';
import { readAlertOrigin } from '../../../src/agents/events/alert-origin.js';
import { getAlertKey, type SentAlert } from '../../../src/agents/events/alertmanager.js';
import type { WebTool } from '../../../src/config/tools.js';
import { isAlwaysTrue } from '../../../src/domain/dispatch/alert.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { requestWebTool } from '../../../src/tools/web.js';
import type { Env } from '../../../src/util/env.js';

/** Its texts are not masked yet. `readAlerts` does that. */
export interface ListedAlert extends SentAlert {
  readonly key: string;
  readonly state: 'active' | 'silenced' | 'inhibited' | 'pending' | 'heartbeat';
  /** How long Alertmanager may take to say that this alert, if it is new, is in a mute interval. */
  readonly muteDelayMs?: number;
}

/** A reason why an alert may be firing although the list does not say so. */
export interface Gap {
  readonly why: string;
  /** The alerts that must not count as resolved. If omitted, none of the source's may. */
  readonly names?: readonly string[];
}

export interface AlertList {
  readonly alerts: readonly ListedAlert[];
  readonly gaps: readonly Gap[];
  /** What a person should know about the source, although the list is complete. */
  readonly notes: readonly string[];
  /** When the server's process started. Omitted if it does not say, or has replicas. */
  readonly startedAt?: string;
}

const LIMITS = { maxBytes: 64 * 1024 ** 2, timeoutMs: 30_000 };

/** `isDown` tells a server that is failing from one that does not offer the path. */
export async function requestJson(tool: WebTool, env: Env, path: string) {
  const answer = await requestWebTool(tool, env, { path, ...LIMITS });
  const { status, body } = answer;
  const isDown = status === null || status === 429 || (status >= 500 && status !== 501);
  return { ...answer, isDown, json: status === 200 ? parseJsonOrUndefined(body) : undefined };
}

/** Asks in turn, so that a load balancer is likely to pass the requests to different replicas. */
export async function askRepeatedly<T>(times: number, ask: () => Promise<T>): Promise<T[]> {
  const answers: T[] = [];
  while (answers.length < times) answers.push(await ask());
  return answers;
}

/** One malformed alert must not hide the others. */
export function parseEntries<T>(entries: readonly unknown[], schema: z.ZodType<T>): { parsed: T[]; gaps: Gap[] } {
  const results = entries.map((entry) => schema.safeParse(entry));
  const parsed = results.flatMap((result) => (result.success ? [result.data] : []));
  const issue = results.find(({ success }) => !success)?.error?.issues[0];
  if (!issue) return { parsed, gaps: [] };
  const count = formatCountWithNoun(entries.length - parsed.length, 'alert');
  return { parsed, gaps: [{ why: `${count} cannot be read (${[...issue.path, issue.message].join(': ')})` }] };
}

export function toListedAlert(alert: Omit<ListedAlert, 'key' | 'status'>): ListedAlert {
  const isHeartbeat = alert.state === 'active' && isAlwaysTrue(readAlertOrigin(alert, (_, text) => text)?.expression);
  return { ...alert, state: isHeartbeat ? 'heartbeat' : alert.state, status: 'firing', key: getAlertKey(alert.labels) };
}
