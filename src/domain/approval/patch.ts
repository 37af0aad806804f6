/** A change to a service's source code. Only a person applies it, regardless of who proposed it. */
export interface Patch {
  /** The running revision that the patch applies to. */
  readonly revision: string;
  /** The patch, in `git diff` format. */
  readonly diff: string;
}

/** Maximum patch size. The whole patch appears on the approval card and in workflow history. */
export const MAX_PATCH_CHARACTERS = 8_000;
