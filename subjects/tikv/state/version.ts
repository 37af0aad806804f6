/** Is a version of PD or TiKV (`v8.5.5`, `8.5.5-alpha`) this one or a later one? One that is not told is taken for a present one. */
export function isVersionAtLeast(version: string | null, major: number, minor: number, patch = 0): boolean {
  const [, ...told] = /^v?(\d+)\.(\d+)\.?(\d+)?/.exec(version ?? '') ?? [];
  if (told.length === 0) return true;
  const wanted = [major, minor, patch];
  const numbers = told.map((part) => Number(part ?? 0));
  const differs = numbers.findIndex((number, index) => number !== wanted[index]);
  return differs === -1 || (numbers[differs] ?? 0) > (wanted[differs] ?? 0);
}
