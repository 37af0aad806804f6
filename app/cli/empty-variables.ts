/** Variables that Medic, Temporal's client, the model's SDK and TiUP read. */
const READ = /^(MEDIC|TEMPORAL|ANTHROPIC|TIUP|XDG)_|^HOME$/;

/** Treats empty variables, as in `MEDIC_HOME= ./medic up`, as unset in this process and its children. */
export function forgetEmpty(env: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(env)) if (value?.trim() === '' && READ.test(name)) delete env[name];
}
