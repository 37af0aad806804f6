import type { ChangeSite, PathChange } from '../../domain/changes/prepared.js';
import { isWithin } from '../classifiers/paths.js';
import { NETWORK_UNIT } from './host-units.js';

/** Files and directories on which logging in to a host depends. */
const LOGIN_PATHS = [
  ...['ssh', 'hosts', 'hosts.allow', 'hosts.deny', 'resolv.conf', 'nsswitch.conf', 'nologin', 'profile', 'profile.d'],
  ...['network', 'netplan', 'NetworkManager', 'sysconfig', 'systemd/network', 'iproute2', 'security'],
  ...['iptables', 'nftables.conf', 'nftables', 'firewalld', 'ufw', 'sysctl.conf', 'sysctl.d', 'default/ssh'],
].map((name) => `/etc/${name}`);

/** Checks whether a change to a path could keep Medic from logging in to the host. */
export function affectsLogin({ path: given }: PathChange, site: ChangeSite): boolean {
  const { realPath, realTo, aliases = [], toAliases = [], journal } = site;
  const paths = [given, realPath, realTo, ...aliases, ...toAliases].filter((path) => path !== undefined);
  return paths.some(
    (path) =>
      LOGIN_PATHS.some((login) => isWithin(path, login) || isWithin(login, path)) ||
      (journal !== undefined && isWithin(journal, path)) ||
      /^(\/usr)?\/(s?bin|lib\w*)\//.test(path) ||
      (path.includes('/systemd/') && path.split('/').some((name) => NETWORK_UNIT.test(name))),
  );
}
