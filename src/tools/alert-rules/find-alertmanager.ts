import * as z from 'zod';
import type { WebTool } from '../../config/tools.js';
import { isLoopback, parseAddress, WILDCARDS } from '../../subject/address.js';
import type { Env } from '../../util/env.js';
import { createAlertmanager } from '../alertmanager.js';
import { connectPrometheus } from './client.js';

const Listed = z.object({
  data: z.object({ activeAlertmanagers: z.array(z.object({ url: z.url({ protocol: /^https?$/ }) })) }),
});
const MAX_TRIED = 3;

export interface FoundAlertmanager {
  readonly url: string;
  /** Why it cannot be read from this machine. Omitted if it answers. */
  readonly failure?: string;
}

/** Finds the Alertmanager that a Prometheus sends to, preferring one that answers. It gets none of Prometheus's credentials. */
export async function findAlertmanager(prometheus: WebTool, env: Env): Promise<FoundAlertmanager | null> {
  const body = await connectPrometheus(prometheus, env)('alertmanagers').catch(() => '{}');
  const listed = Listed.safeParse(JSON.parse(body)).data?.data.activeAlertmanagers ?? [];
  const urls = listed.slice(0, MAX_TRIED).flatMap(({ url }) => listAlertmanagerUrls(url, prometheus.url));
  const found: FoundAlertmanager[] = [];
  for (const url of new Set(urls)) {
    try {
      await createAlertmanager({ url }, env).checkStatus();
      return { url };
    } catch (error) {
      found.push({ url, failure: (error as Error).message });
    }
  }
  return found[0] ?? null;
}

/** To Prometheus, `localhost` is its own host. A name without a dot may be a container whose port that host publishes. */
export function listAlertmanagerUrls(listed: string, prometheus: string): string[] {
  const { protocol, hostname, port, pathname } = new URL(listed);
  const beside = new URL(prometheus).hostname;
  const bare = parseAddress(hostname).host;
  const hosts =
    isLoopback(bare) || WILDCARDS.includes(bare) ? [beside] : [hostname, ...(/[.:]/.test(hostname) ? [] : [beside])];
  return hosts.map((host) => `${protocol}//${host}${port && `:${port}`}${pathname.replace(/\/api\/v\d\/alerts$/, '')}`);
}
