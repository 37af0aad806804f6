import type { ServiceDefinition } from '@grpc/grpc-js';
import protobuf from 'protobufjs';

/**
 * Options for decoding protobuf messages. 64-bit numbers become strings, because IDs may exceed 2^53. Missing fields
 * get their defaults, and byte fields such as keys become buffers.
 */
const CONVERSION: protobuf.IConversionOptions = { longs: String, enums: String, bytes: Buffer, defaults: true };

/**
 * Loads a gRPC service from a `.proto` file, for servers and clients. Messages match those of proto-loader with
 * `keepCase`. proto-loader itself is avoided because it builds reflection descriptors, which take 10% of each node's
 * start-up time.
 *
 * @param name - The service name with its package, such as `pdpb.PD`.
 */
export function loadGrpcService(file: string, name: string): ServiceDefinition {
  const root = new protobuf.Root().loadSync(file, { keepCase: true });
  root.resolveAll();
  const { methodsArray } = root.lookupService(name);
  return Object.fromEntries(methodsArray.map((method) => [method.name, buildMethodDefinition(name, method)]));
}

function buildMethodDefinition(service: string, method: protobuf.Method): ServiceDefinition[string] {
  const { name, requestStream = false, responseStream = false, resolvedRequestType, resolvedResponseType } = method;
  const [request, response] = [createCodec(resolvedRequestType), createCodec(resolvedResponseType)];
  return {
    path: `/${service}/${name}`,
    requestStream,
    responseStream,
    requestSerialize: request.serialize,
    requestDeserialize: request.deserialize,
    responseSerialize: response.serialize,
    responseDeserialize: response.deserialize,
  };
}

function createCodec(type: protobuf.Type | null): {
  serialize(message: object): Buffer;
  deserialize(bytes: Buffer): object;
} {
  if (type === null) throw new Error('a .proto file refers to a message type that is not defined');
  return {
    serialize: (message) => Buffer.from(type.encode(type.fromObject(message)).finish()),
    deserialize: (bytes) => type.toObject(type.decode(bytes), CONVERSION),
  };
}
