/** The process group of a detached child: the child and all its descendants that have not left the group. */
export class ProcessGroup {
  readonly #id: number;

  /** @param id - PID of the child that leads the group. */
  constructor(id: number) {
    this.#id = id;
  }

  /** Signals the group. Returns `false` if it has no processes. */
  signal(signal: 'SIGTERM' | 'SIGKILL'): boolean {
    return this.#kill(signal);
  }

  get isAlive(): boolean {
    return this.#kill(0);
  }

  #kill(signal: NodeJS.Signals | 0): boolean {
    try {
      process.kill(-this.#id, signal);
      return true;
    } catch (error) {
      // EPERM means that a process exists but belongs to another user.
      return (error as NodeJS.ErrnoException).code === 'EPERM';
    }
  }
}
