import type { Instant } from '../ids.js';

/** Formats a time as `03:04:05 UTC` if it is on the same day as `now`, and otherwise as `2026-01-02 03:04 UTC`. */
export function formatUtcTime(at: Instant, now?: Instant): string {
  const [date = '', time = ''] = at.split('T');
  return now?.startsWith(date) ? `${time.slice(0, 8)} UTC` : `${date} ${time.slice(0, 5)} UTC`;
}
