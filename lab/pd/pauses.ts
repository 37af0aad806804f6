/** A pause of a scheduler or checker. Times are Unix seconds, because PD counts pauses in whole seconds. */
export interface Pause {
  readonly from: number;
  readonly until: number;
}

/** A request to pause or resume. A `seconds` value of 0 or less ends the pause. */
export interface PauseRequest {
  readonly name: string;
  readonly seconds: number;
}

/**
 * The scheduler and checker pauses of one PD leader. As in PD, they are stored only in memory, so the next leader does
 * not inherit them.
 */
export class Pauses {
  readonly #pauses = new Map<string, Pause>();

  /** Applies a pause request, replacing any earlier one with the same name. */
  apply({ name, seconds }: PauseRequest, atNs: bigint): void {
    const from = toSeconds(atNs);
    this.#pauses.set(name, { from, until: from + seconds });
  }

  /** Returns the pause in effect at `nowNs`, or `null` if there is none. */
  getActivePause(name: string, nowNs: bigint): Pause | null {
    const pause = this.#pauses.get(name);
    return pause !== undefined && pause.until > toSeconds(nowNs) ? pause : null;
  }
}

/**
 * Returns the name under which a checker's pause is stored. The prefix keeps checker names, such as `rule`, separate
 * from scheduler names, such as `label-scheduler`.
 */
export const getCheckerPauseKey = (name: string): string => `checker/${name}`;

function toSeconds(ns: bigint): number {
  return Number(ns / 1_000_000_000n);
}
