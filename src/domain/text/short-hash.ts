const PRIME = 0x01000193;

/**
 * Returns a stable 16-digit hex hash, made of two FNV-1a sums with different seeds. Workflows cannot use a crypto
 * module. The hash only distinguishes texts and provides no security.
 */
export function shortHash(text: string): string {
  let one = 0x811c9dc5;
  let other = 0x01000193 ^ text.length;
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    one = Math.imul(one ^ unit, PRIME);
    other = Math.imul(other ^ unit, PRIME);
  }
  return toHex(one) + toHex(other);
}

const toHex = (sum: number): string => (sum >>> 0).toString(16).padStart(8, '0');
