import { getSubjectType } from '../../subjects/registry.js';
import { resolvePack } from '../config/packs.js';
import type { FleetSubject } from '../config/subject.js';

/** The access that was seen to work. */
export interface GrantedAccess {
  /** The login user can read the journal and the log files. */
  readonly readsLogs: boolean;
  /** The pack's checks can query the service. */
  readonly readsService: boolean;
  readonly sudoCommands: readonly string[];
}

const NO_ACCESS: GrantedAccess = { readsLogs: false, readsService: false, sudoCommands: [] };
const ROOT_SHELL = '/usr/bin/bash';

/** Empty if the service has no pack. */
export function listPackSudoCommands(subject: FleetSubject): readonly string[] {
  const pack = resolvePack(subject);
  if (!pack) return [];
  const own = getSubjectType(subject.type).listSudoCommands?.(subject) ?? [];
  return [...new Set([...own, ...pack.access.sudo, ROOT_SHELL])];
}

/** Lists what the login user of a service with a pack still needs. A line to copy is indented. */
export function describePackAccess(subject: FleetSubject, granted = NO_ACCESS): readonly string[] {
  const pack = resolvePack(subject);
  if (!pack) return [];
  const user = subject.hosts.find(({ ssh }) => ssh?.user)?.ssh?.user ?? 'medic';
  const missing = listPackSudoCommands(subject).filter((command) => !granted.sudoCommands.includes(command));
  const toRule = (command: string) => `${user} ALL=(root) NOPASSWD: ${command.replace(/[,:]/g, '\\$&')}`;
  const section = (heading: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
  const needs = `the ${pack.name} pack needs`;
  return [
    ...(granted.readsLogs ? [] : [`On each host, ${needs} ${user} in the groups adm and systemd-journal.`]),
    ...section(`For repairs, ${needs} these sudoers rules:`, missing.filter((one) => one !== ROOT_SHELL).map(toRule)),
    ...section(
      'Reverts, and the checks and repairs that act as the service, need a root shell. This is full root access:',
      missing.includes(ROOT_SHELL) ? [toRule(ROOT_SHELL)] : [],
    ),
    ...section(
      `To query the service, ${needs} this setup:`,
      granted.readsService ? [] : pack.access.setup.map((line) => line.replaceAll('{{user}}', user)),
    ),
  ];
}
