import pTimeout from 'p-timeout';
import type { Target } from '../../domain/ids.js';
import { listSecretValues } from '../../domain/text/redact.js';
import type { NodeDescription } from '../../subject/members.js';
import { listEnvironment } from './container-facts.js';
import type { ManagerReport } from './process-facts.js';
import type { Records } from './records.js';

/** Each value costs one search of every text that is redacted. */
const MAX_VALUES = 200;
/** How long queries wait for a node's configuration. After that, they are redacted with the values known so far. */
const MAX_WAIT_MS = 4_000;
const RETRY_MS = 60_000;

/** Lists the secrets in a node's startup files and command line, and then those `nearby`, in its folders. */
export function listConfiguredSecrets(
  node: NodeDescription,
  records: Records,
  report: ManagerReport,
  nearby: readonly string[] = [],
): string[] {
  const texts = [
    ...records.all('text').values(),
    ...report.properties.map(([, value]) => value),
    ...listEnvironment(records),
  ];
  return omitNames([...new Set([...texts.flatMap(listSecretValues), ...nearby])], node, records.names('stat'));
}

/** Leaves out a value that is part of the node's name or paths, without which Medic could not diagnose or repair it. */
export function omitNames(values: readonly string[], node: NodeDescription, paths: readonly string[]): string[] {
  const names = [JSON.stringify([node.name, node.host, node.runner, node.addresses]), ...paths].join();
  return values.slice(0, MAX_VALUES).filter((value) => !names.includes(value));
}

/**
 * The secrets seen in the configuration of a service's nodes, for masking by value in logs and process lists. They are
 * kept in memory only. A replaced secret stays in the list, because logs still contain it.
 */
export class NodeSecrets {
  readonly #byNode = new Map<Target, { readonly host: string; readonly values: readonly string[] }>();
  readonly #nextAttemptAtMs = new Map<string, number>();
  readonly #reads = new Map<Promise<unknown>, string | undefined>();

  remember({ name, host }: NodeDescription, found: readonly string[]): void {
    const values = [...new Set([...found, ...(this.#byNode.get(name)?.values ?? [])])].slice(0, MAX_VALUES);
    this.#byNode.set(name, { host, values });
  }

  has({ name }: NodeDescription): boolean {
    return this.#byNode.has(name);
  }

  /** Lists the secrets of all nodes. If there are too many, those of the nodes on `host` take precedence. */
  list(host?: string): readonly string[] {
    const nodes = [...this.#byNode.values()].sort((a, b) => Number(b.host === host) - Number(a.host === host));
    return [...new Set(nodes.flatMap(({ values }) => values))].slice(0, MAX_VALUES);
  }

  /**
   * Makes queries wait for a read of a node's configuration, because the fault may be a secret that has just changed.
   *
   * @param onlyHost - If given, queries on other hosts do not wait.
   */
  track(read: Promise<unknown>, onlyHost?: string): void {
    const wait: Promise<unknown> = pTimeout(read, { milliseconds: MAX_WAIT_MS })
      .catch(() => {})
      .finally(() => this.#reads.delete(wait));
    this.#reads.set(wait, onlyHost);
  }

  /** Calls `read` unless it was called for this host in the last minute, and waits for the reads in progress. */
  async refresh(host: string, nowMs: number, read: () => Promise<unknown>): Promise<void> {
    if (nowMs >= (this.#nextAttemptAtMs.get(host) ?? 0)) {
      this.#nextAttemptAtMs.set(host, nowMs + RETRY_MS);
      this.track(read());
    }
    await Promise.all([...this.#reads].flatMap(([wait, only = host]) => (only === host ? wait : [])));
  }
}
