import type { Stage } from './forwarding.js';
import type { Group } from './group.js';
import type { Log } from './log.js';

/** Tracks a member's progress in joining the Raft group at start-up. Also tracks changes of Raft leader. */
export class RaftWatch {
  /** Resolves once a Raft leader is known. Like a real PD, the simulator serves no requests before then. */
  readonly joined: Promise<void>;
  readonly #log: Log;
  #onJoined: () => void = () => undefined;
  #stage: Stage = 'starting';
  #leader: string | null = null;
  #leaderChanges = 0;

  constructor(options: { readonly log: Log }) {
    this.#log = options.log;
    this.joined = new Promise((resolve) => {
      this.#onJoined = resolve;
    });
  }

  get stage(): Stage {
    return this.#stage;
  }

  get leaderChanges(): number {
    return this.#leaderChanges;
  }

  /** Records start-up progress and any change of Raft leader. Call this after every change in the Raft group. */
  update({ raft, state }: Group): void {
    if (raft.leader === null) return;
    this.#onJoined();
    if (state.clusterId !== null && raft.appliedIndex >= raft.commitIndex) this.#stage = 'started';
    if (raft.leader === this.#leader) return;
    this.#leader = raft.leader;
    this.#leaderChanges += 1;
    const fields = { leader: raft.leader, term: raft.term };
    this.#log({ level: 'INFO', source: 'raft.go:1', message: 'raft leader changed', fields });
  }
}
