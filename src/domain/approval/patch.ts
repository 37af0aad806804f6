/** A change of the source of a service. Whoever proposes it, only a person applies it. */
export interface Patch {
  /** The revision that it is made for, which runs. */
  readonly revision: string;
  /** As `git diff` prints it. */
  readonly diff: string;
}

/** All of it stands on the card that a person decides by, and in the history. */
export const MOST_PATCH_CHARACTERS = 8_000;
