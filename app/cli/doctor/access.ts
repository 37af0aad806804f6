import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import type { Host } from '../../../src/host/host.js';
import type { HostSettings } from '../../../src/host/settings.js';
import { askSudo } from '../../../src/host/sudo-rules.js';
import type { Env } from '../../../src/util/env.js';
import { openHosts } from '../../config/hosts.js';
import type { FleetSubject } from '../../config/subject.js';

/** Compares each host's level with what sudo allows there. The hosts must have their `grants`. */
export function accessFindings(subject: Pick<FleetSubject, 'name' | 'hosts'>, env: Env): Promise<Finding[]> {
  const hosts = subject.hosts.filter(({ access, sudo, container }) => access && sudo && !container);
  // Without its level, a host also answers about the commands that the level hides.
  const unlimited = openHosts(
    hosts.map((host) => ({ ...host, access: undefined })),
    env,
  );
  return Promise.all(
    hosts.flatMap((settings) => {
      const host = unlimited.get(settings.name);
      return host ? [compareLevel(`${subject.name} access to ${host.name}`, settings, host)] : [];
    }),
  );
}

export async function compareLevel(check: string, { access, grants = [] }: HostSettings, host: Host): Promise<Finding> {
  const commands = ['bash', ...grants];
  const { answers } = await askSudo(
    host,
    commands.map((command) => command.replace(/\*$/, 'x').split(' ')),
  );
  if (answers[0] === 'unknown') return { check, state: 'absent', seen: `${access}: sudo could not be asked` };
  const missing = commands.find((_, at) => answers[at] === 'denied' && (at > 0 || access === 'repair'));
  const remedy = `run the output of \`medic access --host ${host.name}\` there as root`;
  if (missing) return fix(check, `${access} is configured, but sudo does not allow \`${missing}\`: ${remedy}`);
  return access !== 'repair' && answers[0] === 'allowed'
    ? { check, state: 'absent', seen: `Medic keeps to ${access}, but its login can become root` }
    : ok(check, `${access} is granted`);
}
