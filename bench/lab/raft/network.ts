import type { NodeId } from '../../../lab/raft/types.js';
import { Random } from './random.js';
import { TICK } from './time.js';

/** Network conditions other than cut links. Probabilities are per message. */
export interface NetworkConditions {
  loss: number;
  repeat: number;
  /** Maximum normal delay in virtual time units. Each delay is drawn independently, so messages can be reordered. */
  maxDelay: number;
  /**
   * Probability that a message arrives very late. Applies only to a random half of the links, chosen separately for
   * each direction.
   */
  straggle: number;
}

interface Link {
  readonly random: Random;
  readonly straggles: boolean;
  cut: boolean;
}

/** A network of directed links, so that a member can send without being able to receive. */
export class Network {
  private readonly links = new Map<NodeId, Map<NodeId, Link>>();
  /** Member whose incoming messages all arrive very late, or `null` if there is none. */
  private slow: NodeId | null = null;

  constructor(
    private readonly seed: number,
    public weather: NetworkConditions,
  ) {}

  block(from: NodeId, to: NodeId): void {
    this.link(from, to).cut = true;
  }

  slowDown(member: NodeId): void {
    this.slow = member;
  }

  heal(): void {
    this.slow = null;
    for (const links of this.links.values()) for (const link of links.values()) link.cut = false;
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.link(from, to).cut;
  }

  /** Returns the delay for each delivered copy of a message. Empty if the message is lost. */
  getDeliveryDelays(from: NodeId, to: NodeId): number[] {
    const link = this.link(from, to);
    const { loss, repeat } = this.weather;
    if (link.cut || link.random.chance(loss)) return [];
    const delay = this.delay(link, to);
    return link.random.chance(repeat) ? [delay, this.delay(link, to)] : [delay];
  }

  private delay({ random, straggles }: Link, to: NodeId): number {
    const { straggle, maxDelay } = this.weather;
    const isLate = to === this.slow || (straggles && random.chance(straggle));
    return isLate ? random.between(5 * TICK, 25 * TICK) : random.between(1, maxDelay);
  }

  private link(from: NodeId, to: NodeId): Link {
    return this.links.get(from)?.get(to) ?? this.createLink(from, to);
  }

  private createLink(from: NodeId, to: NodeId): Link {
    const random = Random.forComponent(this.seed, `link ${from} ${to}`);
    const link = { random, straggles: random.chance(0.5), cut: false };
    const links = this.links.get(from) ?? new Map<NodeId, Link>();
    this.links.set(from, links.set(to, link));
    return link;
  }
}
