import type { Target } from '../../../src/domain/ids.js';
import { isMuchSlower } from '../../shared/host-diagnostics/round-trips.js';
import type { TikvState } from '../state.js';
import { listMembers } from './members.js';
import { getHostState } from './volumes.js';

/** The way from the host of a node to others and back, beside that of other hosts. */
export interface NetworkQuality {
  readonly ms: number;
  readonly othersMs: number;
  /** Far behind them, whatever runs there: something holds back what it sends or gets. */
  readonly isSlow: boolean;
  /** Much of what is sent has to be sent again, which elsewhere it has not. */
  readonly isLossy: boolean;
}

const LOSSY_RATIO = 0.4;
const SLOW_FACTOR = 3;

/** By the kernels of the hosts, which a busy process does not delay; `null`: too few of them tell. */
export function getNetworkQuality(clusterState: TikvState, node: Target): NetworkQuality | null {
  const host = clusterState.units?.find((unit) => unit.node === node)?.host;
  const own = getHostState(clusterState, node)?.roundTrips;
  const others = Object.entries(clusterState.hosts ?? {}).flatMap(([name, state]) =>
    name !== host && state.known && state.value.roundTrips ? [state.value.roundTrips] : [],
  );
  if (!own || others.length < 2) return null;
  const othersMs = getMedian(others.map(({ medianMs }) => medianMs));
  const othersResend = getMedian(others.map(({ resending }) => resending));
  return {
    ms: own.medianMs,
    othersMs,
    isSlow: isMuchSlower(own.medianMs, othersMs),
    isLossy: own.resending >= LOSSY_RATIO && own.resending >= SLOW_FACTOR * othersResend,
  };
}

const getMedian = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;

/** `round trips of tikv-1 take 102 ms, those of other hosts 0.1 ms` */
export const describeNetworkQuality = (node: Target, { ms, othersMs, isLossy }: NetworkQuality): string =>
  `round trips of the host of ${node} take ${formatMs(ms)} ms, those of others ${formatMs(othersMs)} ms${
    isLossy ? ', and much of it is lost on the way' : ''
  }`;

const formatMs = (ms: number): string => (ms < 10 ? ms.toFixed(1) : ms.toFixed(0));

/** What is lost between a node and another one. */
export interface BrokenLink {
  readonly other: Target;
  /** `what tikv-2 sends to tikv-0 is lost` */
  readonly words: string;
}

/**
 * With whom a node cannot talk, and in which direction: who is called and whose answer does not arrive there sends in vain; where
 * neither hears a call, nothing gets through at all.
 */
export function listBrokenLinks(state: TikvState, node: Target): readonly BrokenLink[] {
  const members = listMembers(state);
  const addressOf = (name: Target) => members.find((member) => member.name === name)?.address;
  const hears = (from: Target, to: Target) =>
    getHostState(state, from)?.roundTrips?.worst.find(({ address }) => address === addressOf(to))?.hears;
  return members.flatMap(({ name: other }) => {
    const [here, there] = [hears(node, other), hears(other, node)];
    if (other === node || (here === undefined && there === undefined)) return [];
    if (here === 'calls') return [{ other, words: `what ${node} sends to ${other} is lost` }];
    if (there === 'calls') return [{ other, words: `what ${other} sends to ${node} is lost` }];
    return here === there ? [{ other, words: `${node} and ${other} do not hear each other` }] : [];
  });
}

/** How much of its time a node is ready to run and gets no processor, in percent, beside the nodes of other hosts. */
export interface CpuPressure {
  readonly percent: number;
  readonly othersPercent: number;
  readonly isStarved: boolean;
}

const STARVED_PERCENT = 60;

/** `null`: the host does not count it. */
export function getCpuPressure(state: TikvState, node: Target): CpuPressure | null {
  const shares = (state.units ?? []).flatMap((unit) => {
    const waiting = getHostState(state, unit.node)?.waiting;
    return waiting ? [{ node: unit.node, percent: waiting[unit.name] ?? 0 }] : [];
  });
  const own = shares.find((share) => share.node === node);
  if (!own) return null;
  const othersPercent = getMedian(shares.filter((share) => share !== own).map(({ percent }) => percent));
  const isStarved = own.percent >= STARVED_PERCENT && own.percent >= 2 * othersPercent;
  return { percent: own.percent, othersPercent, isStarved };
}

/** `tikv-1 waits for a processor 72 % of the time, other nodes 3 %` */
export const describeCpuPressure = (node: Target, { percent, othersPercent }: CpuPressure): string =>
  `${node} waits for a processor ${Math.round(percent)} % of the time, other nodes ${Math.round(othersPercent)} %`;
