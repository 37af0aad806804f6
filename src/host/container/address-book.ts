import { isIP } from 'node:net';
import { explainMissingExitCode, runAndCollect } from '../collect.js';
import type { Host } from '../host.js';

export type ContainerAddress =
  | { readonly kind: 'running'; readonly pid: number; readonly ips: readonly string[] }
  /** The container has no address, so nothing in it can be listening. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'unknown'; readonly why: string };

export interface AddressBook {
  add(container: string): void;
  /** Uses a recent cached address, so that querying the engine does not add to a node's measured latency. */
  find(container: string): Promise<ContainerAddress>;
  /** Returns the container that most recently had this IP address. */
  findOwner(ip: string): string | undefined;
}

export interface AddressBookOptions {
  /** The command that runs the engine's client, such as `sudo -n docker`. */
  readonly engine: string;
  readonly machine: Host;
  readonly isAlive: (pid: number) => boolean;
  readonly clock: () => number;
}

/** Age at which addresses are refreshed. `sameProcess` applies while the container's process is unchanged. */
const REFRESH_MS = { sameProcess: 30_000, otherwise: 1_000 };
/** Age after which callers wait for a refresh instead of using the cached addresses. */
const EXPIRY_MS = 60_000;
const TIMEOUT_MS = 8_000;
const MAX_BYTES = 256 * 1024;
const FORMAT = 'address {{.Name}} {{.State.Pid}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}';

export function createAddressBook({ engine, machine, isAlive, clock }: AddressBookOptions): AddressBook {
  const addresses = new Map<string, ContainerAddress | null>();
  const owners = new Map<string, string>();
  let readAtMs = Number.NEGATIVE_INFINITY;
  let reading: Promise<void> | null = null;

  async function read(): Promise<void> {
    const names = [...addresses.keys()];
    const command = `${engine} inspect --type container --format '${FORMAT}' ${names.join(' ')}`;
    const { outcome, output } = await runAndCollect(machine, { command, timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES });
    const found = parseAddresses(output);
    const why = explainMissingExitCode(outcome) ?? output.split('\n').find((line) => /^(?!address )./.test(line));
    for (const name of names) {
      const last = addresses.get(name);
      // If the container engine returned no containers, keep the last known address. Containers keep running while
      // their engine is down or slow.
      const isKept = found.size === 0 && last?.kind === 'running';
      const address =
        found.get(name) ??
        (isKept ? last : { kind: 'unknown', why: why ?? 'the container engine did not list the container' });
      addresses.set(name, address);
      if (address.kind === 'running') for (const ip of address.ips) owners.set(ip, name);
    }
    readAtMs = clock();
  }

  function refresh(): Promise<void> {
    reading ??= read().finally(() => {
      reading = null;
    });
    return reading;
  }

  return {
    add: (container) => void addresses.set(container, addresses.get(container) ?? null),
    findOwner: (ip) => owners.get(ip),
    async find(container) {
      const last = addresses.get(container);
      const isSameProcess = last?.kind === 'running' && isAlive(last.pid);
      const ageMs = clock() - readAtMs;
      if (ageMs >= EXPIRY_MS) await refresh();
      else if (ageMs >= REFRESH_MS[isSameProcess ? 'sameProcess' : 'otherwise']) void refresh();
      // Refresh up to twice, because a refresh that was already running when this container was added will not return
      // its address.
      for (let tries = 0; tries < 2 && !addresses.get(container); tries += 1) await refresh();
      return addresses.get(container) ?? { kind: 'unknown', why: 'the container is not in medic.yaml' };
    },
  };
}

function parseAddresses(output: string): ReadonlyMap<string, ContainerAddress> {
  return new Map(
    [...output.matchAll(/^address \/?(\S+) (\d+)(.*)$/gm)].map(
      ([, name = '', pid, rest = '']): [string, ContainerAddress] => {
        const ips = rest.split(' ').filter((word) => isIP(word) === 4);
        if (pid === '0') return [name, { kind: 'stopped' }];
        return [
          name,
          ips.length > 0
            ? { kind: 'running', pid: Number(pid), ips }
            : { kind: 'unknown', why: 'it has no IPv4 address' },
        ];
      },
    ),
  );
}
