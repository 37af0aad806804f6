import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';
import type { Host } from './host.js';
import type { AccessLevel, HostSettings } from './settings.js';

/*
 * Below the level `repair`, Medic runs as root only a list of commands, called grants. A grant is a whole command. A
 * final ` *` stands for operands but never for options, because an option such as Podman's `--runtime` runs a program.
 */

/** These show firewall rules, the owners of sockets, and the names and sizes of files, but no file's content. */
const HOST_READS = [
  ...['iptables-save -c', 'nft -a list ruleset', 'ipset save', 'ss -ltnp', 'ss -ltnpe', 'ss -tnp'],
  ...['ls -A *', 'ls -R *', 'ls -la *', 'du -sh *'],
];
const ENGINE_READS = [
  ...['inspect --type container --format *', 'ps --all', 'ps --all --quiet'],
  ...['logs --tail *', 'logs --timestamps --tail *'],
];
const UNIT_VERBS = ['start', 'stop', 'restart', 'reload', 'reset-failed', 'kill --signal=CONT'];
const CONTAINER_VERBS = ['start', 'stop', 'restart', 'unpause'];

export const isLimited = (level: AccessLevel | undefined): level is 'read' | 'restart' =>
  level === 'read' || level === 'restart';

export function listHostGrants({ services, containers, systemd, access }: HostSettings): readonly string[] {
  if (systemd === 'user') return [];
  const reads = [...HOST_READS, ...(containers ? ENGINE_READS.map((read) => `${containers} ${read}`) : [])];
  if (access === 'read' || services.length === 0) return reads;
  if (containers)
    return [
      ...reads,
      ...services.flatMap((name) => CONTAINER_VERBS.map((verb) => `${containers} ${verb} ${name}`)),
      ...services.map((name) => `${containers} exec ${name} sh -c kill -CONT 1`),
    ];
  const units = [...new Set(services.flatMap((name) => [name, name.replace(/\.service$/, '')]))];
  const controls = units.flatMap((unit) => UNIT_VERBS.map((verb) => `systemctl ${verb} ${unit}`));
  return [...reads, 'systemctl daemon-reload', ...controls];
}

const PROGRAM_FOLDER = '(/usr)?/s?bin/';

/** Valid both in JavaScript and as a POSIX extended regular expression. */
function toPattern(grants: readonly string[]): string {
  const forms = grants.map((grant) =>
    grant
      .replace(new RegExp(`^${PROGRAM_FOLDER}`), '')
      .replace(/[\\^$.*+?()[{|]/g, '\\$&')
      .replace(/ \\\*$/, '( +[^ -][^ ]*)+'),
  );
  return `^(${PROGRAM_FOLDER})?(${forms.join('|')})$`;
}

export const isGranted = (grants: readonly string[], words: readonly string[]): boolean =>
  new RegExp(toPattern(grants)).test(words.join(' '));

const useWrapper = (command: string): string => `${readShellFile('src/host/scripts/sudo-wrapper.sh')}\n${command}`;

/** Lets a host without a level use all that the access script has granted. */
export const withSudoWrapper = (host: Host): Host => ({
  ...host,
  run: (request, signal) => host.run({ ...request, command: useWrapper(request.command) }, signal),
});

/** Keeps checks, snapshots and queries within a host's level, even where its sudoers file allows more. */
export function limitToLevel(host: Host): Host {
  const { access, grants = [] } = host.control ?? {};
  if (!isLimited(access)) return host;
  // The grants are arguments, because a variable would not reach every shell that gets the function.
  const withinLevel = `within_level() { check_level ${quote(access)} ${quote(toPattern(grants))} "$@"; }`;
  const guard = useWrapper(`${readShellFile('src/host/scripts/check-level.sh')}\n${withinLevel}\n`);
  const shadow = `${guard}${readShellFile('src/host/scripts/limited-sudo.sh')}\n`;
  return {
    ...host,
    ...(host.unshared && { unshared: limitToLevel({ ...host.unshared, control: host.control }) }),
    run(request, signal) {
      if (request.read) return host.run({ ...request, read: { ...request.read, sudo: false, guard } }, signal);
      const usesSudo = `${request.command} ${request.input}`.includes('sudo');
      return host.run(usesSudo ? { ...request, command: shadow + request.command } : request, signal);
    },
  };
}

const ROOT_READS = `\`sudo -n\` reads only: ${HOST_READS.join(', ')}`;
const ALL_STEPS = 'every step can run. A call runs as root, with or without sudo';
const MEANINGS = {
  read: `no step can run, so escalate with the exact commands. ${ROOT_READS}`,
  restart: `steps can only start, stop, restart and reload the nodes' own units. For anything else, escalate with the exact commands. ${ROOT_READS}`,
  container: ALL_STEPS,
  repair: `${ALL_STEPS}. A query or probe that needs root, as for iptables-save or a root-owned file, must begin with \`sudo -n\`. Globs expand without root`,
  repairOnly: `${ALL_STEPS}. In a query or probe, \`sudo -n\` reads only service logs, file names and status commands such as iptables-save`,
  sudo: 'a call runs as the login user, and `sudo -n` in it needs a sudoers rule for that command, so prefer changes',
  login: 'steps run as the login user, without sudo',
};
const MAX_NAMED_HOSTS = 20;

/** Tells a model what each host allows. */
export function describeAccess(hosts: readonly HostSettings[]): string | undefined {
  const getKind = ({ access, sudo, container, systemd, readAsRoot }: HostSettings) => {
    if (isLimited(access)) return access;
    if (systemd === 'user') return 'login';
    if (access === 'repair' && !container && readAsRoot === false) return 'repairOnly';
    return container ? 'container' : (access ?? (sudo ? 'sudo' : 'login'));
  };
  const lines = Object.entries(MEANINGS).flatMap(([kind, meaning]) => {
    const names = hosts.filter((host) => host.transport !== 'none' && getKind(host) === kind).map(({ name }) => name);
    const more = names.length > MAX_NAMED_HOSTS ? ' and more' : '';
    return names.length > 0 ? `On ${names.slice(0, MAX_NAMED_HOSTS).join(', ')}${more}, ${meaning}.` : [];
  });
  return lines.join('\n') || undefined;
}

/** Returns the highest level of the hosts, or `undefined` unless all of them are limited. */
export function findStepAccess(hosts: readonly HostSettings[]): 'read' | 'restart' | undefined {
  const levels = hosts.filter(({ transport }) => transport !== 'none').map(({ access }) => access);
  if (levels.length === 0 || !levels.every(isLimited)) return undefined;
  return levels.includes('restart') ? 'restart' : 'read';
}
