import { stringify } from 'yaml';
import type { HostSettings } from '../../subject/settings.js';

/** The hosts of medic.yaml as Ansible takes them, with the same ways to them. What has no way is left out. */
export function inventoryOf(hosts: readonly HostSettings[]): string {
  const reached = hosts.filter(({ transport }) => transport !== 'none');
  return stringify({ all: { hosts: Object.fromEntries(reached.map((host) => [host.name, variablesOf(host)])) } });
}

type Variables = Record<string, string | number | boolean>;

function variablesOf({ address, transport, ssh = {}, sudo }: HostSettings): Variables {
  const become: Variables = sudo ? { ansible_become: true } : {};
  // As Ansible has it for this machine: the Python that runs Ansible.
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
