/** Words a refusal that ends with a passing state, so that the same step is worth proposing again. */
export const refuseUntil = (reason: string, until: string): string =>
  `${reason}. This is temporary: try again when ${until}`;

/** Words a refusal that waiting does not end. `instead` is the nearest thing that is allowed. */
export const refuseForGood = (reason: string, instead: string): string =>
  `${reason}. This is not temporary: ${instead}`;
