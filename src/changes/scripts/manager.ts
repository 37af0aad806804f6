import type { ChangedUnit, ServiceManager } from '../../domain/changes/prepared.js';
import { readScripts, type ScriptFile, type ScriptPart } from './frame.js';

const MANAGERS: Readonly<Record<ServiceManager, ScriptFile>> = {
  systemd: 'units/systemd.sh',
  'systemd-user': 'units/systemd.sh',
  docker: 'units/container.sh',
  podman: 'units/container.sh',
  labctl: 'units/labctl.sh',
};

/** `sudo` says whether each command that changes the unit needs its own `sudo`. */
export const buildManagerPart = ({ name, manager, member }: ChangedUnit, sudo: boolean): ScriptPart => ({
  variables: {
    unit: name,
    manager,
    member: member ?? '',
    scope: manager === 'systemd-user' ? ['--user'] : [],
    as_root: sudo ? ['sudo', '-n'] : [],
  },
  functions: readScripts(MANAGERS[manager]),
});
