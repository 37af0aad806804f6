import type { Entry, Snapshot } from '../../../lab/raft/types.js';

/** Local copy of `Math.imul`. Global lookups are slow in Jest's module context. */
const { imul } = Math;

/** The replicated state. The digest covers every applied entry, so any divergence stays visible. */
export interface MachineState {
  index: number;
  digest: number;
  /**
   * The last value written. Clients see the whole state machine as this single value, which they can read and
   * overwrite.
   */
  value: string | null;
}

/** The state before any entry is applied. */
export const INITIAL_MACHINE_STATE: MachineState = { index: 0, digest: 0, value: null };

export class StateMachine {
  state = INITIAL_MACHINE_STATE;

  apply({ index, term, data, change }: Entry): void {
    if (index !== this.state.index + 1)
      throw new Error(`entry ${index} was applied out of order, after entry ${this.state.index}`);
    const content = change ? JSON.stringify(change) : data;
    const value = data === '' || change ? this.state.value : data;
    this.state = { index, digest: hash(`${term}/${content}`, this.state.digest), value };
  }

  restore({ data }: Snapshot): void {
    this.state = JSON.parse(data) as MachineState;
  }

  save(): string {
    return JSON.stringify(this.state);
  }
}

/** Computes a 32-bit FNV-1a hash, continuing from `start`. */
function hash(text: string, start: number): number {
  let value = start ^ 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) value = imul(value ^ text.charCodeAt(at), 0x01000193) >>> 0;
  return value;
}
