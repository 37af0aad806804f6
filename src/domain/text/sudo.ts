const REFUSALS = [
  // Some versions of sudo-rs print their own name.
  /sudo(?:-rs)?: (?:a password|a terminal|interactive authentication) is required/,
  /sudo(?:-rs)?: .*(?:\bnot (?:allowed|in the sudoers)\b|I'm afraid I can't do that|must have a tty)/,
  /(?:sudo(?:-rs)?: )?Sorry, user \S+ (?:is not allowed to|may not run) /,
  /\S+ is not (?:in the sudoers file|allowed to run sudo)/,
];

/** Matches a line in which the original sudo, sudo-rs or a host's access level refuses a command. */
export const SUDO_REFUSAL = new RegExp(`^(?:${REFUSALS.map(({ source }) => source).join('|')})`, 'm');
