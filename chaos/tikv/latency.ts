import type { TargetSelector } from '../protocol.js';
import { measureConnectMs } from './connectivity.js';
import { chooseStorePair } from './filter-faults.js';
import { hostFault } from './host-fault.js';
import { packetCheck } from './packet-check.js';

interface LatencySpec {
  readonly name: string;
  /** Network delay to inject if the caller gives no random seed. */
  readonly usualMs: number;
  /** If the caller gives a random seed, it selects a delay between `fromMs` and `toMs`. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Simulates network latency, such as that caused by a long route or by a device that inspects each packet. */
export const latency = latencyFault({ name: 'latency', usualMs: 100, fromMs: 50, toMs: 150 });
export const latencyHigh = latencyFault({ name: 'latency_high', usualMs: 350, fromMs: 200, toMs: 500 });

/**
 * Builds a latency fault. Uses netem if the kernel has it, and otherwise a program that receives each packet from the
 * firewall and delays it.
 */
function latencyFault({ name, usualMs, fromMs, toMs }: LatencySpec) {
  const getLatencyMs = (selector: TargetSelector) =>
    selector.pick === 'seeded' ? fromMs + (Math.abs(selector.seed) % (toMs - fromMs + 1)) : usualMs;
  return hostFault({
    name,
    describe: `Outbound traffic from a store's host is delayed by ${usualMs} ms (${fromMs} to ${toMs} ms, at random, if you pass a seed). Requires --machines.`,
    targets: 'store',
    rightEnd: { kind: 'repaired', cause: 'slow-queue' },
    async plan(lab, selector) {
      const [node, other] = await chooseStorePair(lab, selector);
      const ms = getLatencyMs(selector);
      return {
        node,
        harm: `tc qdisc add dev host0 root netem delay ${ms}ms 2>/dev/null || {\n${packetCheck.start(ms)}\n}`,
        undo: `tc qdisc del dev host0 root 2>/dev/null; ${packetCheck.end}`,
        look: `tc qdisc show dev host0 | grep netem; ${packetCheck.look}`,
        pair: [other, node],
      };
    },
    async measure(lab, { pair: [other, node] }) {
      const third = lab.topology().stores.find((store) => store.name !== node && store.name !== other)?.name ?? other;
      const [late, usual] = [
        await measureFastestConnect(() => measureConnectMs(lab, other, node)),
        await measureFastestConnect(() => measureConnectMs(lab, other, third)),
      ];
      return {
        isPresent: late - usual >= 0.8 * fromMs,
        description: `${other} reaches ${node} in ${Math.round(late)} ms, and ${third} in ${Math.round(usual)} ms`,
      };
    },
  });
}

const CONNECT_ATTEMPTS = 5;

/**
 * Returns the fastest of several connection times. A busy machine delays only some attempts, but the fault delays all
 * of them.
 */
async function measureFastestConnect(connect: () => Promise<number | null>): Promise<number> {
  const all: number[] = [];
  for (let i = 0; i < CONNECT_ATTEMPTS; i += 1) all.push((await connect()) ?? Number.POSITIVE_INFINITY);
  return Math.min(...all);
}
