/** Matches the environment variables that Medic, the Temporal client, the Anthropic SDK and TiUP read. */
const KNOWN_VARIABLES_PATTERN = /^(MEDIC|TEMPORAL|ANTHROPIC|TIUP|XDG)_|^HOME$/;

/** Treats empty variables, as in `MEDIC_HOME= ./medic up`, as unset in this process and its children. */
export function unsetEmptyVariables(env: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(env))
    if (value?.trim() === '' && KNOWN_VARIABLES_PATTERN.test(name)) delete env[name];
}
