import type { Operation } from '../linearizability/operation.js';

/** A write that a member has accepted. Its outcome is unknown until `complete` is called. */
export interface PendingWrite {
  complete(): void;
}

/** A read that a member has accepted. It is recorded only if `complete` is called. */
export interface PendingRead {
  complete(value: string | null): void;
}

const KEY = 'the register';

/** Records the client history of a simulated group. Each call gets a unique, increasing timestamp. */
export class Recorder {
  private readonly recorded: Operation[] = [];
  private moments = 0;

  get operations(): readonly Operation[] {
    return this.recorded;
  }

  write(value: string): PendingWrite {
    const write = {
      kind: 'write' as const,
      key: KEY,
      value,
      calledAt: this.nextTimestamp(),
      returnedAt: null as number | null,
    };
    this.recorded.push(write);
    return {
      complete: () => {
        write.returnedAt = this.nextTimestamp();
      },
    };
  }

  read(): PendingRead {
    const calledAt = this.nextTimestamp();
    return {
      complete: (value) => {
        this.recorded.push({ kind: 'read', key: KEY, value, calledAt, returnedAt: this.nextTimestamp() });
      },
    };
  }

  private nextTimestamp(): number {
    this.moments += 1;
    return this.moments;
  }
}
