/** Variables that Medic, Temporal's client, the model's SDK and TiUP read. */
const READ = /^(MEDIC|TEMPORAL|ANTHROPIC|TIUP|XDG)_|^HOME$/;

/** `MEDIC_HOME= ./medic up`: an empty variable is no value, for this process and for those that it starts. */
export function forgetEmpty(env: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(env)) if (value?.trim() === '' && READ.test(name)) delete env[name];
}
