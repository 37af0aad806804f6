import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../../src/util/package-root.js';
import type { MachineFile, MachinePlan } from '../../machines/machine.js';

/** Specification of a lab machine that runs a Docker Compose service directly, without Docker. */
export type ServiceMachinePlan = Omit<MachinePlan, 'name' | 'address'>;

/** Reads a service from a compose file in deploy/. Returns its command and its environment variables, one per line. */
export function readComposeService(
  folder: 'workers' | 'temporal',
  name: string,
): { readonly command: string; readonly environment: string } {
  const text = readFileSync(join(packageRoot(), 'deploy', folder, 'compose.yaml'), 'utf8');
  const { services } = parse(text.replaceAll(/\$\{(MEDIC_STORE_KEY|POSTGRES_PASSWORD):[^}]+\}/g, 'a-key-for-tests'), {
    merge: true,
  });
  const { command = '', environment } = services[name];
  const given = Object.entries(environment).filter(([, value]) => value !== null);
  return { command: String(command), environment: given.map(([key, value]) => `${key}=${value}\n`).join('') };
}

/** Returns a systemd unit that restarts its service when the process exits, as a container runtime would. */
export const buildServiceUnit = (start: string, restart: 'always' | 'on-failure' = 'always'): string =>
  `[Unit]\nStartLimitIntervalSec=0\n[Service]\nEnvironmentFile=-/etc/service.env\nExecStart=/usr/local/bin/${start}\nRestart=${restart}\nRestartSec=1\n`;

export const buildUnitFiles = (name: string, text: string): readonly MachineFile[] => [
  { path: `/etc/systemd/system/${name}.service`, text },
  { path: `/etc/systemd/system/multi-user.target.wants/${name}.service`, linkTo: `../${name}.service` },
];
