export function formatBytes(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toPrecision(3))} ${units[power]}`;
}

const MAX_NAMES = 4;

/** Joins the first few items, and says how many are left out. */
export const formatList = (items: readonly string[], separator = ', '): string =>
  items.slice(0, MAX_NAMES).join(separator) + (items.length > MAX_NAMES ? ` and ${items.length - MAX_NAMES} more` : '');
