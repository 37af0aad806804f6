import { join } from 'node:path';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { packageRoot } from '../src/util/package-root.js';
import { grpcService } from './grpc-service.js';

/** TiKV's gRPC service, as far as the lab has it; the `.proto` lies beside the source only. */
export const tikvService = (): ServiceDefinition =>
  grpcService(join(packageRoot(), 'lab', 'tikvpb.proto'), 'tikvpb.Tikv');

/** Whom a request is for; ids are text, as they may exceed 2^53. */
export interface RegionContext {
  readonly region_id: string;
  readonly region_epoch: { readonly conf_ver: string; readonly version: string };
  readonly peer: { readonly id: string; readonly store_id: string };
}

/** One of them says why a request was not served; absent ones are `null`. */
export interface RegionErrorMessage {
  readonly message: string;
  readonly not_leader?: { readonly region_id: string; readonly leader?: RegionContext['peer'] | null } | null;
  readonly region_not_found?: object | null;
  readonly key_not_in_region?: object | null;
  readonly server_is_busy?: object | null;
  readonly stale_command?: object | null;
}
