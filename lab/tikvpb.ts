import { join } from 'node:path';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { packageRoot } from '../src/util/package-root.js';
import { loadGrpcService } from './grpc-service.js';

/**
 * Returns the part of TiKV's gRPC service that the lab implements. The `.proto` file exists only in the source tree.
 */
export const loadTikvService = (): ServiceDefinition =>
  loadGrpcService(join(packageRoot(), 'lab', 'tikvpb.proto'), 'tikvpb.Tikv');

/** The region and peer that a request targets. IDs are strings, because they may exceed 2^53. */
export interface RegionContext {
  readonly region_id: string;
  readonly region_epoch: { readonly conf_ver: string; readonly version: string };
  readonly peer: { readonly id: string; readonly store_id: string };
}

/**
 * A region error. One of the optional fields gives the reason why the request was not served, and the others are
 * `null`.
 */
export interface RegionErrorMessage {
  readonly message: string;
  readonly not_leader?: { readonly region_id: string; readonly leader?: RegionContext['peer'] | null } | null;
  readonly region_not_found?: object | null;
  readonly key_not_in_region?: object | null;
  readonly server_is_busy?: object | null;
  readonly stale_command?: object | null;
}
