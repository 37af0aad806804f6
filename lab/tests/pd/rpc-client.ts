import { type Client, credentials, loadPackageDefinition, Metadata, type ServiceError } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { PDPB_FILE } from '../../pdpb.js';

type UnaryMethod = (
  request: object,
  metadata: Metadata,
  options: object,
  done: (error: ServiceError | null, answer: RpcResponse) => void,
) => void;

/** A response from proto-loader. It is loosely typed, because tests assert on the fields they read. */
export interface RpcResponse {
  readonly header: { readonly cluster_id: string; readonly error: { type: string; message: string } | null };
  readonly [field: string]: unknown;
}

export interface HeartbeatStream {
  write(request: object): void;
  end(): void;
  on(event: 'data', take: (answer: RpcResponse) => void): void;
  on(event: 'status', take: (status: { code: number; details: string }) => void): void;
  on(event: 'error', take: (error: ServiceError) => void): void;
}

/** A `pdpb.PD` client that makes the same calls as a store. */
export class RpcClient {
  readonly #client: Client & Record<string, unknown>;

  constructor(clientUrl: string) {
    const definition = loadSync(PDPB_FILE, {
      longs: String,
      enums: String,
      bytes: Buffer,
      defaults: true,
      keepCase: true,
    });
    const { pdpb } = loadPackageDefinition(definition) as unknown as {
      pdpb: { PD: new (address: string, insecure: unknown) => Client & Record<string, unknown> };
    };
    this.#client = new pdpb.PD(new URL(clientUrl).host, credentials.createInsecure());
  }

  /** Resolves with the response, or with `{code, details}` if the gRPC status is not OK. */
  call(
    method: string,
    request: object,
    metadata: Record<string, string> = {},
  ): Promise<RpcResponse | { code: number; details: string }> {
    const call = (this.#client[method] as UnaryMethod).bind(this.#client);
    const headers = new Metadata();
    for (const [key, value] of Object.entries(metadata)) headers.set(key, value);
    return new Promise((resolve) => {
      call(request, headers, { deadline: Date.now() + 5_000 }, (error, answer) => {
        resolve(error === null ? answer : { code: error.code, details: error.details });
      });
    });
  }

  stream(method: 'RegionHeartbeat' | 'Tso'): HeartbeatStream {
    return (this.#client[method] as () => HeartbeatStream).call(this.#client);
  }

  close(): void {
    this.#client.close();
  }
}
