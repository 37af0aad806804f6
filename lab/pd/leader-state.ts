import { IdAllocator } from './id-allocator.js';
import { Pauses } from './pauses.js';
import type { SchedulingInput } from './schedule/cluster-snapshot.js';
import type { Operator } from './schedule/operator.js';
import { Scheduling } from './schedule/scheduling.js';
import type { StoreCommandStream } from './schedule/store-command.js';
import type { ApplyResult, Command, PdState } from './state.js';
import { StoreHeartbeats } from './stores.js';
import { TimestampAllocator } from './tso.js';
import type { RegionHeartbeatCount } from './view.js';

export interface LeaderStateOptions {
  readonly state: () => PdState;
  readonly propose: (command: Command) => Promise<ApplyResult>;
  /** Returns the wall-clock time in Unix milliseconds. */
  readonly wallMs: () => number;
  /** Returns the inputs to scheduling, except those that {@link LeaderState} supplies itself. */
  readonly getClusterView: () => Omit<SchedulingInput, 'heartbeats' | 'pauses' | 'state'>;
  /** Called when a scheduling operator starts or ends. */
  readonly onOperator: (operator: Operator) => void;
}

/** In-memory state that a PD member holds only while it is the leader. Each new leader creates its own. */
export class LeaderState {
  readonly ids: IdAllocator;
  readonly timestamps: TimestampAllocator;
  readonly heartbeats = new StoreHeartbeats();
  readonly pauses = new Pauses();
  readonly scheduling: Scheduling;
  readonly streams = new Map<number, StoreCommandStream>();
  readonly #counts = new Map<number, RegionHeartbeatCount>();

  constructor({ state, propose, wallMs, getClusterView, onOperator }: LeaderStateOptions) {
    this.ids = new IdAllocator({ getReservedEnd: () => state().idEnd, propose });
    this.timestamps = new TimestampAllocator({ getReservedEndMs: () => state().tsoEndMs, propose, nowMs: wallMs });
    this.scheduling = new Scheduling({
      getClusterView: () => ({ ...getClusterView(), state: state(), heartbeats: this.heartbeats, pauses: this.pauses }),
      allocatePeerId: () => this.ids.tryAllocate(),
      random: Math.random,
      send: (order) => this.streams.get(order.storeId)?.send(order),
      tryPropose: (command) => void propose(command).catch(() => undefined),
      onChange: onOperator,
    });
  }

  get regionHeartbeats(): ReadonlyMap<number, RegionHeartbeatCount> {
    return this.#counts;
  }

  count(storeId: number, what: keyof RegionHeartbeatCount): void {
    const count = this.#counts.get(storeId) ?? { received: 0, accepted: 0, bound: 0 };
    this.#counts.set(storeId, { ...count, [what]: count[what] + 1 });
  }
}
