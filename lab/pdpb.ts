import { join } from 'node:path';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { packageRoot } from '../src/util/package-root.js';
import { loadGrpcService } from './grpc-service.js';

/** Path of the proto file. The build does not compile it, so it exists only in the source tree. */
export const PDPB_FILE = join(packageRoot(), 'lab', 'pdpb.proto');

/** Returns PD's gRPC service definition, for the lab's server and clients. */
export const loadPdService = (): ServiceDefinition => loadGrpcService(PDPB_FILE, 'pdpb.PD');
