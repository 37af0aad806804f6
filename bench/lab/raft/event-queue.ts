interface QueuedEvent {
  at: number;
  order: number;
  run: () => void;
}

/** An event queue in virtual time, backed by a binary heap. Events with equal times run in insertion order. */
export class EventQueue {
  now = 0;
  private readonly heap: QueuedEvent[] = [];
  private count = 0;

  schedule(delay: number, run: () => void): void {
    this.count += 1;
    this.heap.push({ at: this.now + delay, order: this.count, run });
    this.siftUp(this.heap.length - 1);
  }

  /** Runs the events due up to `until` while `shouldContinue()` returns true. */
  run({ until, shouldContinue }: { until: number; shouldContinue: () => boolean }): void {
    while (shouldContinue()) {
      const first = this.heap[0];
      if (!first || first.at > until) break;
      this.removeFirst();
      this.now = first.at;
      first.run();
    }
  }

  private removeFirst(): void {
    const last = this.heap.pop();
    if (last && this.heap.length > 0) {
      this.heap[0] = last;
      this.siftDown(0);
    }
  }

  private siftUp(start: number): void {
    for (let at = start; at > 0; ) {
      const parent = (at - 1) >> 1;
      if (!this.swapIfEarlier(at, parent)) return;
      at = parent;
    }
  }

  private siftDown(start: number): void {
    for (let at = start; ; ) {
      const left = 2 * at + 1;
      const child = isEarlier(this.heap[left + 1], this.heap[left]) ? left + 1 : left;
      if (!this.swapIfEarlier(child, at)) return;
      at = child;
    }
  }

  private swapIfEarlier(a: number, b: number): boolean {
    const first = this.heap[a];
    const second = this.heap[b];
    if (!first || !second || !isEarlier(first, second)) return false;
    this.heap[a] = second;
    this.heap[b] = first;
    return true;
  }
}

function isEarlier(first: QueuedEvent | undefined, second: QueuedEvent | undefined): boolean {
  if (!first || !second) return false;
  return first.at < second.at || (first.at === second.at && first.order < second.order);
}
