import type { ApplyResult, Command } from './state.js';

/**
 * Number of IDs per block. PD reserves IDs in blocks to avoid a disk write for each ID. When the leader changes, the
 * unused IDs in the block are discarded.
 */
const ID_BLOCK_SIZE = 1000;

export interface IdAllocatorOptions {
  /** Returns the end of the last reserved block of IDs, according to this member's copy of the replicated state. */
  readonly getReservedEnd: () => number;
  readonly propose: (command: Command) => Promise<ApplyResult>;
}

/** One leader's ID allocator. A new leader starts after the last reserved block, so IDs increase but have gaps. */
export class IdAllocator {
  readonly #options: IdAllocatorOptions;
  #last: number;
  #blockEnd: number;
  #reserving: Promise<void> | null = null;

  constructor(options: IdAllocatorOptions) {
    this.#options = options;
    this.#last = options.getReservedEnd();
    this.#blockEnd = this.#last;
  }

  /**
   * Allocates the next ID.
   *
   * @throws ProposalLostError if a new block of IDs is needed and no majority accepts it.
   */
  async allocate(): Promise<number> {
    await this.reserve();
    return this.tryAllocate() ?? this.allocate();
  }

  /** Returns an ID immediately. If the block is used up, starts reserving the next one and returns `null`. */
  tryAllocate(): number | null {
    if (this.#last < this.#blockEnd) {
      this.#last += 1;
      return this.#last;
    }
    this.reserve().catch(() => undefined);
    return null;
  }

  /**
   * Resolves when an ID is available.
   *
   * @throws ProposalLostError if a new block of IDs is needed and no majority accepts it.
   */
  async reserve(): Promise<void> {
    while (this.#last >= this.#blockEnd) {
      this.#reserving ??= this.#reserve().finally(() => {
        this.#reserving = null;
      });
      await this.#reserving;
    }
  }

  async #reserve(): Promise<void> {
    const start = this.#options.getReservedEnd();
    await this.#options.propose({ kind: 'reserve-ids', end: start + ID_BLOCK_SIZE });
    this.#last = start;
    this.#blockEnd = start + ID_BLOCK_SIZE;
  }
}
