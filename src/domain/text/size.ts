/**
 * Parses a size such as `192.7GiB`, `512Mi` or `64mb` to bytes. Returns `null` for any other text.
 *
 * @param base - What a unit without an `i` is a power of. Programs disagree: TiKV uses 1024 and Kubernetes uses 1000.
 */
export function parseByteSize(text: string, base: 1000 | 1024): number | null {
  const [, amount, prefix, binary] = /^(\d+(?:\.\d*)?|\.\d+) ?([KMGTPE]?)(I?)B?$/.exec(text.toUpperCase()) ?? [];
  const bytes = Number(amount) * (binary ? 1024 : base) ** (prefix ? 'KMGTPE'.indexOf(prefix) + 1 : 0);
  return Number.isFinite(bytes) ? bytes : null;
}

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** Formats a number of bytes, such as `1.5 GiB`. */
export function formatSize(bytes: number): string {
  const power = Math.min(SIZE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(bytes))) / 10));
  return `${Number((bytes / 1024 ** power).toPrecision(4))} ${SIZE_UNITS[power]}`;
}
