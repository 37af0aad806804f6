import type { Socket } from 'node:net';
import {
  type Metadata,
  Server,
  ServerCredentials,
  type sendUnaryData,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { loadPdService } from '../../pdpb.js';
import { ProposalLostError } from '../group.js';
import type { PdNode } from '../node.js';
import { RpcFailure } from './errors.js';
import { serveRegionHeartbeats, serveTso } from './streams.js';
import { UNARY_HANDLERS, type UnaryHandler } from './unary.js';

export interface RpcOptions {
  readonly node: PdNode;
  /** Interval between keep-alives on a heartbeat stream (PD: 60 s). */
  readonly keepAliveMs: number;
}

/** PD's gRPC server, which receives its connections from the client port that it shares with HTTP. */
export interface RpcServer {
  accept(socket: Socket): void;
  close(): void;
}

export function createRpcServer({ node, keepAliveMs }: RpcOptions): RpcServer {
  const server = new Server();
  server.addService(loadPdService(), {
    ...Object.fromEntries(
      Object.entries(UNARY_HANDLERS).map(([name, answer]) => [
        name,
        wrapUnaryHandler(node, answer as UnaryHandler<unknown>),
      ]),
    ),
    RegionHeartbeat: (stream: Parameters<typeof serveRegionHeartbeats>[1]) =>
      serveRegionHeartbeats(node, stream, { keepAliveMs }),
    Tso: (stream: Parameters<typeof serveTso>[1]) => serveTso(node, stream),
  } satisfies UntypedServiceImplementation);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return {
    accept: (socket) => injector.injectConnection(socket),
    close: () => server.forceShutdown(),
  };
}

function wrapUnaryHandler(node: PdNode, answer: UnaryHandler<unknown>) {
  return (call: { readonly request: unknown; readonly metadata: Metadata }, done: sendUnaryData<object>): void => {
    Promise.resolve()
      .then(() => answer(node, call.request, call.metadata))
      .then((response) => done(null, response))
      .catch((error: unknown) => done(toGrpcError(error)));
  };
}

function toGrpcError(error: unknown): { readonly code: status; readonly details: string } {
  if (error instanceof RpcFailure) return { code: error.code, details: error.details };
  if (error instanceof ProposalLostError) {
    return { code: status.UNKNOWN, details: '[PD:etcd:ErrEtcdTxnInternal]internal etcd transaction error occurred' };
  }
  return { code: status.INTERNAL, details: error instanceof Error ? error.message : String(error) };
}
