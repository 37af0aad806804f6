/**
 * The timestamp and tag (a label such as `ticket`) that begin a line of the demo's piped output. For a line from a
 * ticket's timeline, the timestamp is the time at which the event occurred.
 */
export interface DemoLine {
  readonly atMs: number;
  readonly tag: string;
}

/** Returns `null` for a line without a timestamp and a tag, such as a continuation line or npm's own output. */
export function parseDemoLine(text: string): DemoLine | null {
  const [, at, tag] = /^([\d-]+T[\d:.]+Z) (\S+)/.exec(text) ?? [];
  return at && tag ? { atMs: Date.parse(at), tag } : null;
}

/**
 * Returns the total duration of each phase in milliseconds. A phase starts where the previous one ended.
 *
 * @param phases - The names of the phases, keyed by the tag of the line that ends each one.
 */
export function sumPhases(
  phases: Readonly<Record<string, string>>,
  lines: readonly DemoLine[],
  startedAtMs: number,
): Record<string, number> {
  const totals = Object.fromEntries(Object.values(phases).map((name) => [name, 0]));
  let previousMs = startedAtMs;
  for (const { tag, atMs } of lines) {
    const name = phases[tag];
    if (name === undefined) continue;
    totals[name] = (totals[name] ?? 0) + atMs - previousMs;
    previousMs = atMs;
  }
  return totals;
}
