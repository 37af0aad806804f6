import { type ClientDuplexStream, credentials, makeGenericClientConstructor, type ServiceError } from '@grpc/grpc-js';
import { loadPdService } from '../pdpb.js';
import type { PdMethods, RegionHeartbeatRequest, RegionHeartbeatResponse } from './pd-messages.js';

/** The bidirectional stream on which a store reports the regions that it leads. */
export type RegionHeartbeatStream = ClientDuplexStream<RegionHeartbeatRequest, RegionHeartbeatResponse>;

/** A gRPC client for one PD member. */
export interface PdStub {
  /**
   * Makes a unary call, rejecting with grpc-js's ServiceError on failure. The caller must check the response header for
   * errors.
   */
  call<M extends keyof PdMethods>(method: M, request: PdMethods[M]['request']): Promise<PdMethods[M]['response']>;
  regionHeartbeat(): RegionHeartbeatStream;
  close(): void;
}

export interface PdStubOptions {
  /** Client URL of the member, `http://host:port`. */
  readonly url: string;
  /** Deadline of a unary call. */
  readonly unaryMs: number;
  /** Idle time before a keep-alive ping, and the timeout for its response (TiKV: 10 s and 3 s). */
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
}

/** Creates a client that connects lazily, on the first call. */
export function createPdStub({ url, unaryMs, keepAliveMs, keepAliveTimeoutMs }: PdStubOptions): PdStub {
  const client = new PdClient(new URL(url).host, credentials.createInsecure(), {
    'grpc.keepalive_time_ms': keepAliveMs,
    'grpc.keepalive_timeout_ms': keepAliveTimeoutMs,
    // Do not share connections between gRPC clients. A shared connection would survive `close`, and the next session
    // would reuse it even if it were broken.
    'grpc.use_local_subchannel_pool': 1,
    // PD is on the local network, so ignore any proxy settings in the environment.
    'grpc.enable_http_proxy': 0,
  });
  const methods = client as unknown as Record<string, UnaryMethod> & { RegionHeartbeat(): RegionHeartbeatStream };
  return {
    call: (method, request) =>
      new Promise((resolve, reject) => {
        methods[method]?.call(client, request, { deadline: Date.now() + unaryMs }, (error, reply) =>
          error ? reject(error) : resolve(reply as never),
        );
      }),
    regionHeartbeat: () => methods.RegionHeartbeat(),
    close: () => client.close(),
  };
}

type UnaryMethod = (
  request: unknown,
  options: { deadline: number },
  done: (error: ServiceError | null, reply: unknown) => void,
) => void;

const PdClient = makeGenericClientConstructor(loadPdService(), 'PD');
