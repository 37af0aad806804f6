import { stringify } from 'yaml';
import type { HostSettings } from '../../subject/settings.js';

/**
 * Converts the hosts in medic.yaml into an Ansible inventory with the same connection settings. Hosts without a
 * transport are omitted.
 */
export function buildAnsibleInventory(hosts: readonly HostSettings[]): string {
  const reached = hosts.filter(({ transport }) => transport !== 'none');
  return stringify({
    all: { hosts: Object.fromEntries(reached.map((host) => [host.name, buildHostVariables(host)])) },
  });
}

type Variables = Record<string, string | number | boolean>;

function buildHostVariables({ address, transport, ssh = {}, sudo }: HostSettings): Variables {
  const become: Variables = sudo ? { ansible_become: true } : {};
  // Use the Python that runs Ansible, as Ansible itself does for localhost.
  if (transport === 'local')
    return { ansible_connection: 'local', ansible_python_interpreter: '{{ ansible_playbook_python }}', ...become };
  return {
    ansible_host: ssh.address ?? address,
    ...(ssh.port === undefined ? {} : { ansible_port: ssh.port }),
    ...(ssh.user === undefined ? {} : { ansible_user: ssh.user }),
    ...(ssh.identity === undefined ? {} : { ansible_ssh_private_key_file: ssh.identity }),
    ...(ssh.config === undefined ? {} : { ansible_ssh_common_args: `-F ${ssh.config}` }),
    ...become,
  };
}
