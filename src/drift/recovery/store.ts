import { gunzipSync, gzipSync } from 'node:zlib';
import type { Instant, Target } from '../../domain/ids.js';
import type { ObjectStore } from '../../evidence/object-store.js';
import type { TicketFault } from '../../subject/type.js';

const FOLDER = 'snapshots/_faults';
const KEPT_MS = 14 * 86_400_000;

/** Stores how a service's nodes looked during each ticket's fault. */
export class FaultStore<Reading extends { readonly snapshot: { readonly at: Instant } }> {
  readonly #objects: ObjectStore;
  readonly #service: string;

  constructor(objects: ObjectStore, service: string) {
    this.#objects = objects;
    this.#service = service;
  }

  async write(node: Target, fault: TicketFault, reading: Reading, nowMs: number): Promise<void> {
    await this.#objects.write(`${FOLDER}/${this.#getName(fault, node)}`, gzipSync(JSON.stringify(reading)));
    await this.#objects.removeOlder(FOLDER, nowMs - KEPT_MS);
  }

  async list(fault: TicketFault): Promise<readonly Target[]> {
    const prefix = this.#getName(fault, '');
    const names = await this.#objects.list(FOLDER);
    return names.flatMap((name) => (name.startsWith(prefix) ? decodeURIComponent(name.slice(prefix.length)) : []));
  }

  /** A damaged reading counts as none. */
  async read(node: Target, fault: TicketFault): Promise<Reading | undefined> {
    const content = await this.#objects.read(`${FOLDER}/${this.#getName(fault, node)}`);
    try {
      const reading: Reading | null = content && JSON.parse(String(gunzipSync(content)));
      return reading && reading.snapshot.at >= fault.since ? reading : undefined;
    } catch {
      return undefined;
    }
  }

  #getName({ ticket }: TicketFault, node: Target): string {
    return [ticket, this.#service, node].map(encodeURIComponent).join('@');
  }
}
