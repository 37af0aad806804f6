/** Formats an age or a duration in one whole unit: `0 s`, `11 s`, `3 min`, `24 h`, `3 d`. */
export function formatAge(ms: number): string {
  if (ms < 120_000) return `${Math.max(0, Math.round(ms / 1_000))} s`;
  if (ms < 120 * 60_000) return `${Math.round(ms / 60_000)} min`;
  const hours = Math.round(ms / 3_600_000);
  return hours < 48 ? `${hours} h` : `${Math.round(hours / 24)} d`;
}

/** Formats an age as {@link formatAge} does, but shows tenths below one second, such as `0.8 s` for a heartbeat. */
export const formatPreciseAge = (ms: number): string =>
  ms < 1_000 ? `${(Math.max(0, ms) / 1_000).toFixed(1)} s` : formatAge(ms);
