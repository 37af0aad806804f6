import { isUtf8 } from 'node:buffer';

/**
 * Decodes UTF-8 or UTF-16, with or without a byte order mark. Without a mark, the zero bytes of the first character
 * identify the encoding, as in YAML 1.2, section 5.2. Normalises line endings to LF.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(detectEncoding(bytes)).decode(bytes).replaceAll(/\r\n?/g, '\n');
}

function detectEncoding([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === undefined || second === undefined) return 'utf-8';
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** Decodes a file that a person saved. Invalid UTF-8 is assumed to be Windows-1252, which Excel writes. */
export function decodeSavedText(bytes: Uint8Array): string {
  if (detectEncoding(bytes) !== 'utf-8' || isMostlyUtf8(bytes)) return decodeText(bytes);
  // Without `stream`, some Node versions decode this encoding as Latin-1, which has no euro sign.
  return new TextDecoder('windows-1252').decode(bytes, { stream: true }).replaceAll(/\r\n?/g, '\n');
}

/** Checks for UTF-8, allowing stray bytes as long as valid non-ASCII characters outnumber them. */
function isMostlyUtf8(bytes: Uint8Array): boolean {
  if (isUtf8(bytes)) return true;
  // With `stream`, a truncated multi-byte character at the end is left out instead of being counted as invalid.
  const nonAscii = new TextDecoder('utf-8', { ignoreBOM: true })
    .decode(bytes, { stream: true })
    .replace(/[\0-\x7f]+/g, '');
  return nonAscii.replaceAll('\ufffd', '').length * 2 >= nonAscii.length;
}
