import { crc32 } from 'node:zlib';

const HEADER_BYTES = 8;

/** The valid records at the start of a log file, and the byte offset at which they end. */
export interface DecodedFrames {
  payloads: string[];
  validBytes: number;
}

/**
 * Encodes a frame as the payload's length and CRC-32 (both little-endian u32), followed by the payload. The payload
 * must not be empty.
 */
export function encodeFrame(payload: string): Buffer {
  const body = Buffer.from(payload, 'utf8');
  if (body.length === 0) throw new RangeError('a frame must not be empty: it would look like zero padding');
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(body.length, 0);
  header.writeUInt32LE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

/** Reads frames from `start`, stopping at the first one that is truncated or has a bad CRC. */
export function decodeFrames(bytes: Buffer, start: number): DecodedFrames {
  const payloads: string[] = [];
  let at = start;
  for (let body = readFrameBody(bytes, at); body; body = readFrameBody(bytes, at)) {
    payloads.push(body.toString('utf8'));
    at += HEADER_BYTES + body.length;
  }
  return { payloads, validBytes: at };
}

function readFrameBody(bytes: Buffer, at: number): Buffer | null {
  if (at + HEADER_BYTES > bytes.length) return null;
  const length = bytes.readUInt32LE(at);
  const body = bytes.subarray(at + HEADER_BYTES, at + HEADER_BYTES + length);
  // After a crash, some file systems leave zeros after the synced data.
  if (length === 0 || body.length < length) return null;
  return crc32(body) === bytes.readUInt32LE(at + 4) ? body : null;
}
