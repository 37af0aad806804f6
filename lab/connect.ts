import { connectLab, type Lab } from './labd/client.js';
import { connectMachines } from './machines/client.js';
import { readMachinesRecord } from './machines/record.js';

/**
 * Connects to the lab in a directory, whether its nodes are local processes or run in systemd-nspawn containers. Throws
 * the same errors as `connectLab`.
 */
export const connectAnyLab = (dir: string): Lab => (readMachinesRecord(dir) ? connectMachines(dir) : connectLab(dir));
