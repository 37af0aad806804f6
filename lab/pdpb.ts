import { join } from 'node:path';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { packageRoot } from '../src/util/package-root.js';
import { grpcService } from './grpc-service.js';

/** It is not compiled, so it lies beside the source only. */
export const PDPB_FILE = join(packageRoot(), 'lab', 'pdpb.proto');

/** PD's gRPC service, for server and clients of the lab. */
export const pdService = (): ServiceDefinition => grpcService(PDPB_FILE, 'pdpb.PD');
