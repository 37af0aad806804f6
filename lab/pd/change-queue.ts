import { ProposalLostError } from './group.js';
import type { PdNode } from './node.js';
import { json, type PdResponse } from './responses/response.js';
import { isChange, type RouteChange, type RouteOutcome } from './route.js';

/** etcd's error for a write that no majority accepted, as relayed by PD. */
const WRITE_TIMEOUT_TEXT = '[PD:etcd:ErrEtcdKVPut]context deadline exceeded: context deadline exceeded';

type WritableNode = Pick<PdNode, 'propose' | 'pause' | 'dropCachedRegion' | 'handleOperatorRequest'>;

/**
 * Applies the state changes that HTTP route handlers return. Changes run one at a time and each sees the result of the
 * previous one. This prevents two concurrent store removals from each assuming that the other store will remain.
 * Without a quorum, the running change cannot commit, so later changes queue up behind it.
 */
export class ChangeQueue {
  readonly #node: WritableNode;
  #last: Promise<unknown> = Promise.resolve();

  constructor(node: WritableNode) {
    this.#node = node;
  }

  /** Waits for all earlier changes to finish, then runs a route handler and applies any change that it returns. */
  runSerially(decide: () => RouteOutcome): Promise<PdResponse> {
    const turn = this.#last.then(() => this.run(decide));
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  /** Runs a route handler and applies any change that it returns, without queueing. Read requests use this directly. */
  async run(decide: () => RouteOutcome): Promise<PdResponse> {
    const outcome = decide();
    return isChange(outcome) ? this.#carryOut(outcome) : outcome;
  }

  async #carryOut(change: RouteChange): Promise<PdResponse> {
    const {
      commands,
      pauses = [],
      forgottenRegions = [],
      operators = [],
      answer,
      refusedAnswer,
      lostStatus = 500,
    } = change;
    try {
      for (const command of commands) await this.#node.propose(command);
      for (const pause of pauses) this.#node.pause(pause);
      for (const id of forgottenRegions) this.#node.dropCachedRegion(id);
      for (const order of operators) {
        if ((await this.#node.handleOperatorRequest(order)) === 'refused') return refusedAnswer ?? answer;
      }
      return answer;
    } catch (error) {
      if (error instanceof ProposalLostError) return refusedAnswer ?? json(WRITE_TIMEOUT_TEXT, lostStatus);
      throw error;
    }
  }
}
