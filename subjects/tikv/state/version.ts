/**
 * Checks whether a PD or TiKV version (`v8.5.5`, `8.5.5-alpha`) is at least the given one. An unknown version is
 * assumed to be current.
 */
export function isVersionAtLeast(version: string | null, major: number, minor: number, patch = 0): boolean {
  const [, ...parts] = /^v?(\d+)\.(\d+)\.?(\d+)?/.exec(version ?? '') ?? [];
  if (parts.length === 0) return true;
  const wanted = [major, minor, patch];
  const numbers = parts.map((part) => Number(part ?? 0));
  const differs = numbers.findIndex((number, index) => number !== wanted[index]);
  return differs === -1 || (numbers[differs] ?? 0) > (wanted[differs] ?? 0);
}
