import type { Socket } from 'node:net';
import { Server, ServerCredentials, type sendUnaryData, status } from '@grpc/grpc-js';
import { loadTikvService, type RegionContext, type RegionErrorMessage } from '../tikvpb.js';
import type { ClientReply, ClientRequest, RegionError } from './client-protocol.js';

/** Handles a client request, regardless of the protocol it arrived on. */
export type ClientRequestHandler = (request: ClientRequest) => Promise<ClientReply>;

/** Reads nothing from a region, with the same checks as any read. */
export type EmptyReadHandler = (regionId: number) => Promise<ClientReply>;

/** Serves TiKV's gRPC client protocol on connections handed over by the store's port. */
export interface RawService {
  accept(socket: Socket): void;
  close(): void;
}

/** Creates the service lazily, on the first gRPC connection, so that a store starts sooner. */
export function createRawService(serve: ClientRequestHandler, readNothing: EmptyReadHandler): RawService {
  let running: ReturnType<typeof startGrpcServer> | undefined;
  return {
    accept(socket) {
      running ??= startGrpcServer(serve, readNothing);
      running.injector.injectConnection(socket);
    },
    close: () => running?.server.forceShutdown(),
  };
}

interface RawRequest {
  readonly context: RegionContext | null;
  readonly key: Buffer;
  readonly value?: Buffer;
}

interface CoprocessorRequest {
  readonly context: RegionContext | null;
  readonly tp: string;
  readonly ranges: readonly Buffer[];
}

const CHECKSUM_REQUEST = '105';
/** A `ChecksumResponse` whose checksum, key count and byte count are 0. */
const EMPTY_CHECKSUM = Buffer.from([0x08, 0, 0x10, 0, 0x18, 0]);

function startGrpcServer(serve: ClientRequestHandler, readNothing: EmptyReadHandler) {
  const server = new Server();
  const answering =
    (kind: ClientRequest['kind']) =>
    ({ request }: { readonly request: RawRequest }, done: sendUnaryData<object>): void => {
      serve(toClientRequest(kind, request)).then(
        (reply) => done(null, toRawResponse(reply, request.context)),
        (error: Error) => done({ code: status.INTERNAL, details: error.message }),
      );
    };
  const checksum = ({ request }: { readonly request: CoprocessorRequest }, done: sendUnaryData<object>): void => {
    const { context, tp, ranges } = request;
    if (tp !== CHECKSUM_REQUEST || ranges.length > 0) done(null, { other_error: 'the simulator cannot run this' });
    else
      readNothing(Number(context?.region_id ?? 0)).then(
        (reply) => done(null, reply.kind === 'error' ? toRawResponse(reply, context) : { data: EMPTY_CHECKSUM }),
        (error: Error) => done({ code: status.INTERNAL, details: error.message }),
      );
  };
  server.addService(loadTikvService(), { RawGet: answering('get'), RawPut: answering('put'), Coprocessor: checksum });
  return { server, injector: server.createConnectionInjector(ServerCredentials.createInsecure()) };
}

function toClientRequest(kind: ClientRequest['kind'], { context, key, value }: RawRequest): ClientRequest {
  const where = { id: 0, regionId: Number(context?.region_id ?? 0), key: key.toString() };
  return kind === 'get' ? { ...where, kind } : { ...where, kind, value: value?.toString() ?? '' };
}

function toRawResponse(reply: ClientReply, context: RegionContext | null): object {
  if (reply.kind === 'done') return {};
  if (reply.kind === 'error') return { region_error: toRegionErrorMessage(reply.error, context?.region_id ?? '0') };
  return reply.value === null ? { not_found: true } : { value: Buffer.from(reply.value) };
}

function toRegionErrorMessage(error: RegionError, region_id: string): RegionErrorMessage {
  switch (error.kind) {
    case 'NotLeader': {
      const leader = error.hint && { id: '0', store_id: String(error.hint.storeId) };
      return { message: `region ${region_id} is not led here`, not_leader: { region_id, ...(leader && { leader }) } };
    }
    case 'RegionNotFound':
      return { message: `region ${region_id} not found`, region_not_found: { region_id } };
    case 'KeyNotInRegion':
      return { message: `key is not in region ${region_id}`, key_not_in_region: { region_id } };
    case 'ServerIsBusy':
      return { message: 'server is busy', server_is_busy: { reason: error.reason } };
    case 'StaleCommand':
      return { message: 'stale command', stale_command: {} };
  }
}
