import type { Socket } from 'node:net';
import {
  type Metadata,
  Server,
  ServerCredentials,
  type sendUnaryData,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { pdService } from '../../pdpb.js';
import { ProposalLost } from '../group.js';
import type { PdNode } from '../node.js';
import { RpcFailure } from './errors.js';
import { regionHeartbeat, tso } from './streams.js';
import { UNARY, type Unary } from './unary.js';

export interface RpcOptions {
  readonly node: PdNode;
  /** Interval between keep-alives on a heartbeat stream (PD: 60 s). */
  readonly keepAliveMs: number;
}

/** PD's gRPC server, which receives its connections from the shared port. */
export interface RpcServer {
  take(socket: Socket): void;
  close(): void;
}

export function createRpcServer({ node, keepAliveMs }: RpcOptions): RpcServer {
  const server = new Server();
  server.addService(pdService(), {
    ...Object.fromEntries(Object.entries(UNARY).map(([name, answer]) => [name, unary(node, answer as Unary<unknown>)])),
    RegionHeartbeat: (stream: Parameters<typeof regionHeartbeat>[1]) => regionHeartbeat(node, stream, { keepAliveMs }),
    Tso: (stream: Parameters<typeof tso>[1]) => tso(node, stream),
  } satisfies UntypedServiceImplementation);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return {
    take: (socket) => injector.injectConnection(socket),
    close: () => server.forceShutdown(),
  };
}

function unary(node: PdNode, answer: Unary<unknown>) {
  return (call: { readonly request: unknown; readonly metadata: Metadata }, done: sendUnaryData<object>): void => {
    Promise.resolve()
      .then(() => answer(node, call.request, call.metadata))
      .then((response) => done(null, response))
      .catch((error: unknown) => done(failure(error)));
  };
}

function failure(error: unknown): { readonly code: status; readonly details: string } {
  if (error instanceof RpcFailure) return { code: error.code, details: error.details };
  if (error instanceof ProposalLost) {
    return { code: status.UNKNOWN, details: '[PD:etcd:ErrEtcdTxnInternal]internal etcd transaction error occurred' };
  }
  return { code: status.INTERNAL, details: error instanceof Error ? error.message : String(error) };
}
