/** Maximum frame size. A larger length means that the stream uses another protocol, so the connection is dropped. */
export const MAX_FRAME_BYTES = 64 * 1024 * 1024;

const HEADER_BYTES = 4;

/** Encodes a message as a 4-byte big-endian length followed by that many bytes of UTF-8 JSON. */
export function encodeFrame(message: unknown): Buffer {
  const body = Buffer.from(JSON.stringify(message), 'utf8');
  const frame = Buffer.allocUnsafe(HEADER_BYTES + body.length);
  frame.writeUInt32BE(body.length, 0);
  body.copy(frame, HEADER_BYTES);
  return frame;
}

/**
 * Creates a decoder that splits a byte stream into messages, regardless of chunk boundaries.
 *
 * @returns A function that takes the next chunk and returns the messages that it completes, in order.
 * @throws RangeError for a frame larger than {@link MAX_FRAME_BYTES}, or SyntaxError for a body that is not JSON. The
 *   stream is unusable after either error.
 */
export function createFrameDecoder(): (chunk: Buffer) => unknown[] {
  let waiting: Buffer[] = [];
  let waitingBytes = 0;
  let neededBytes = HEADER_BYTES;
  return (chunk) => {
    waiting.push(chunk);
    waitingBytes += chunk.length;
    if (waitingBytes < neededBytes) return [];
    const { messages, rest } = takeMessages(Buffer.concat(waiting));
    waiting = [rest];
    waitingBytes = rest.length;
    neededBytes = rest.length < HEADER_BYTES ? HEADER_BYTES : HEADER_BYTES + rest.readUInt32BE(0);
    return messages;
  };
}

function takeMessages(bytes: Buffer): { messages: unknown[]; rest: Buffer } {
  const messages: unknown[] = [];
  let at = 0;
  while (bytes.length - at >= HEADER_BYTES) {
    const length = bytes.readUInt32BE(at);
    if (length > MAX_FRAME_BYTES)
      throw new RangeError(`received a frame of ${length} bytes, which exceeds the maximum frame size`);
    if (bytes.length - at < HEADER_BYTES + length) break;
    messages.push(JSON.parse(bytes.toString('utf8', at + HEADER_BYTES, at + HEADER_BYTES + length)));
    at += HEADER_BYTES + length;
  }
  return { messages, rest: bytes.subarray(at) };
}
