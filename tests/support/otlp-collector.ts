import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll } from '@jest/globals';
import protobuf from 'protobufjs';

/** A protobuf schema for an OTLP export request, with only the fields needed to read each span's IDs and name. */
const SCHEMA = `syntax = "proto3";
message Request { repeated Resource resources = 1; }
message Resource { repeated Scope scopes = 2; }
message Scope { repeated Span spans = 2; }
message Span { bytes trace = 1; bytes id = 2; bytes parent = 4; string name = 5; }`;

const toHex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

/** Runs a mock OpenTelemetry collector that accepts traces over HTTP. */
export function withCollector() {
  const bodies: Buffer[] = [];
  const server = createServer(async (request, response) => {
    const body = await buffer(request).catch(() => null);
    if (body && request.url === '/v1/traces') bodies.push(body);
    response.end();
  });
  beforeAll(() => new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening)));
  afterAll(() => void server.close().closeAllConnections());
  const Request = protobuf.parse(SCHEMA).root.lookupType('Request');
  return {
    getUrl: () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    getText: () => Buffer.concat(bodies).toString(),
    listSpans: () =>
      bodies
        .flatMap((body) => Request.decode(body).resources)
        .flatMap(({ scopes }) => scopes)
        .flatMap(({ spans }) => spans)
        .map(({ trace, id, parent, name }) => ({
          traceId: toHex(trace),
          id: toHex(id),
          parentId: toHex(parent),
          name,
        })),
  };
}
