import { instant } from '../../src/domain/ids.js';
import type { ShellCall } from '../../src/domain/query.js';
import { gap, known, type Reading } from '../../src/domain/reading.js';
import { collect, whyNoExit } from '../../src/host/collect.js';
import type { Host } from '../../src/host/host.js';
import type { Service } from '../processes/manager.js';
import { lossyNftRulesIn, NFT } from './nft-rule.js';
import { askForStrays, askHostState, askNft, fullVolume, type HostState, hostStateIn } from './state.js';
import { straysIn } from './volume.js';

export interface StateLook {
  readonly services: readonly Service[];
  /** What they run, as `ps` names it. */
  readonly programs: readonly string[];
  /**
   * Those that have not shown their packet filter, to be kept from look to look: each refusal of `sudo` stands in the log of its host, so
   * they are asked without it from then on.
   */
  readonly refused: Set<string>;
  /** By their names. */
  readonly hosts: ReadonlyMap<string, Host>;
  readonly clock: () => number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

const MAX_BYTES = 512 * 1024;

/** Asks each host once, all at the same time; by the names of the hosts. */
export async function lookAtHostStates(look: StateLook): Promise<Readonly<Record<string, Reading<HostState>>>> {
  const oneOfEach = new Map(look.services.map((service) => [service.host, service]));
  return Object.fromEntries(
    await Promise.all([...oneOfEach].map(async ([host, service]) => [host, await ask(look, service)])),
  );
}

async function ask(
  { hosts, programs, refused, timeoutMs, clock, signal }: StateLook,
  service: Service,
): Promise<Reading<HostState>> {
  const { host: name, sudo } = service;
  const host = hosts.get(name);
  const seen = { at: instant(clock()), source: name };
  if (!host) return gap('there is no way to this host', seen);
  const run = ({ command }: ShellCall) => collect(host, { command, timeoutMs, maxBytes: MAX_BYTES }, signal);
  const { outcome, output } = await run(askHostState({ host: name, sudo: sudo && !refused.has(name) }, programs));
  const showsNft = output.split('\n').includes(NFT) && !refused.has(`${name} nft`);
  const nft = showsNft ? await run(askNft(service)) : null;
  const failure = whyNoExit(outcome) ?? (nft && whyNoExit(nft.outcome));
  if (failure !== null) return gap(failure, seen);
  const state = hostStateIn(output);
  if (state.filter === null) refused.add(name);
  if (nft && nft.outcome.exitCode !== 0) refused.add(`${name} nft`);
  const filter =
    nft?.outcome.exitCode === 0 ? [...(state.filter ?? []), ...lossyNftRulesIn(nft.output, output)] : state.filter;
  const full = fullVolume(state);
  const strays = full && straysIn((await run(askForStrays(name, full))).output, full);
  return known({ ...state, filter, ...(strays && { strays }) }, seen);
}
