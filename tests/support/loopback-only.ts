import dns from 'node:dns';
import { Socket } from 'node:net';
import { afterAll, afterEach, beforeAll } from '@jest/globals';

const isLoopbackHost = (host: unknown): boolean => /^(localhost|127(\.\d+){3}|::1)$/.test(String(host));

/** Lists the ports of configured proxies. They are blocked even on loopback, because a proxy forwards requests. */
const listProxyPorts = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = '']) =>
    /^(https?|all)_proxy$/i.test(name) && URL.canParse(value) ? [new URL(value).port] : [],
  );

/** Checks whether a connection stays on this machine. */
export const staysOnMachine = ({ host = 'localhost', port }: { host?: unknown; port?: unknown }): boolean =>
  isLoopbackHost(host) && !listProxyPorts().includes(String(port));

/**
 * Blocks every connection and name lookup in this test file that could leave the machine, and fails the test that tried
 * it. It needs no privileges. Call it in any file that loads a cloud SDK.
 *
 * @returns The blocked attempts of the current test.
 */
export function allowOnlyLoopback(): string[] {
  const attempts: string[] = [];
  const restorers: (() => void)[] = [];

  function guard(owner: object, method: string, isAllowed: (args: unknown[]) => boolean): void {
    const original = Reflect.get(owner, method) as (...args: unknown[]) => unknown;
    Reflect.set(owner, method, function (this: unknown, ...args: unknown[]) {
      if (isAllowed(args)) return original.apply(this, args);
      attempts.push(`${method} ${JSON.stringify(getTarget(args))}`);
      throw new Error(`This test may only use loopback: ${attempts.at(-1)}`);
    });
    restorers.push(() => Reflect.set(owner, method, original));
  }

  beforeAll(() => {
    // A second line of defence: these variables switch off the cloud SDKs' metadata lookups.
    Object.assign(process.env, { AWS_EC2_METADATA_DISABLED: 'true', METADATA_SERVER_DETECTION: 'none' });
    guard(Socket.prototype, 'connect', (args) => staysOnMachine(getTarget(args)));
    for (const owner of [dns, dns.promises]) guard(owner, 'lookup', ([host]) => isLoopbackHost(host));
    for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype])
      for (const method of ['resolve', 'resolve4', 'resolve6']) guard(owner, method, () => false);
  });
  afterEach(() => {
    // Fail the test here too, because the code under test may have caught the error from the blocked attempt.
    if (attempts.length > 0) throw new Error(`This test tried to leave the machine: ${attempts.splice(0).join(', ')}`);
  });
  afterAll(() => {
    for (const restore of restorers) restore();
  });
  return attempts;
}

/**
 * Extracts the host and port from the arguments of `connect`. Node sometimes passes those arguments as a single array.
 */
function getTarget(args: unknown[]): { host?: unknown; port?: unknown } {
  const [first, second] = args.flat();
  if (typeof first !== 'object' || first === null)
    return { port: first, host: typeof second === 'string' ? second : undefined };
  const { host, port } = first as { host?: unknown; port?: unknown };
  return { host: host ?? undefined, port };
}
