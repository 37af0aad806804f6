import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, posix, relative, sep } from 'node:path';
import { stringify } from 'yaml';
import type { HostSettings } from '../../host/settings.js';
import { formatJumpOption } from '../../host/ssh-jump.js';
import { quote, quoteIfNeeded } from '../../util/quote.js';
import type { Project } from './project.js';

/** Relative to the play's folder, so that Ansible cannot load unapproved roles or plugins from elsewhere. */
const SEARCH_PATHS: Readonly<Record<string, string>> = {
  roles_path: 'roles',
  collections_path: 'collections',
  library: 'library',
  module_utils: 'module_utils',
  ...Object.fromEntries(
    [
      'action',
      'become',
      'cache',
      'callback',
      'cliconf',
      'connection',
      'filter',
      'httpapi',
      'inventory',
      'lookup',
      'netconf',
      'strategy',
      'terminal',
      'test',
      'vars',
    ].map((kind) => [`${kind}_plugins`, `plugins/${kind}`]),
  ),
};

/** Settings that Medic enforces. They also make Ansible print each task's result as JSON. */
const ENFORCED_SETTINGS = {
  ...SEARCH_PATHS,
  collections_scan_sys_path: 'false',
  callback_result_format: 'json',
  verbosity: '1',
  nocows: 'true',
};

/** Overrides the search paths, so that Ansible can load only what was approved. Other settings are kept. */
function restrictAnsibleConfig(own: string): string {
  const lines = own.split(/\r?\n/);
  const isEnforced = (line: string) =>
    Object.hasOwn(ENFORCED_SETTINGS, /^\s*(\w+)\s*[=:]/.exec(line)?.[1]?.toLowerCase() ?? '');
  const kept = lines.filter((line) => !isEnforced(line));
  const enforcedLines = Object.entries(ENFORCED_SETTINGS).map(([name, value]) => `${name} = ${value}`);
  const at = kept.findIndex((line) => /^\s*\[defaults\]/i.test(line));
  if (at < 0) return ['[defaults]', ...enforcedLines, ...kept].join('\n');
  return [...kept.slice(0, at + 1), ...enforcedLines, ...kept.slice(at + 1)].join('\n');
}

/**
 * A callback plugin that makes `ansible-playbook` exit with 1 if no task ran on any host. Without it, Ansible exits
 * with 0 when the host passed to `--limit` is not in any group that a play targets. Ansible has no setting that changes
 * this.
 */
const REQUIRE_HOST_PLUGIN = {
  path: 'plugins/callback/medic_require_host.py',
  source: `import sys

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "medic_require_host"
    CALLBACK_NEEDS_ENABLED = False

    def v2_playbook_on_stats(self, stats):
        if not stats.processed:
            # Ansible turns ordinary exceptions of a callback into warnings.
            sys.exit("No task ran on the target host. Check that \`hosts\` of the play matches it in the inventory.")
`,
};

type Variables = Record<string, string | number | boolean>;

/** A play that is ready to run from a copy, separate from the files that users edit. */
export interface PreparedPlay {
  /** Returns the command line for one host, as an operator would type it. */
  command(host: string, variables: Readonly<Record<string, unknown>>): string;
}

export const toDryRunCommand = (command: string): string =>
  command.replace('ansible-playbook ', 'ansible-playbook --check --diff ');

/** Conventional inventory names. If the project has none of them, the hosts in medic.yaml are used as the inventory. */
const INVENTORY_NAMES = [
  'inventory',
  'inventory.yaml',
  'inventory.yml',
  'inventory.ini',
  'hosts',
  'hosts.yaml',
  'hosts.yml',
  'hosts.ini',
];

/**
 * Copies the play's folder to a private location named by its content hash. What runs is then exactly what was
 * approved, even if the original is edited.
 *
 * @param folder - The directory that stores these copies.
 */
export async function preparePlay(
  { play, project }: { readonly play: string; readonly project: Project },
  { folder, hosts }: { readonly folder: string; readonly hosts: readonly HostSettings[] },
): Promise<PreparedPlay> {
  const own = INVENTORY_NAMES.find((name) =>
    [...project.files.keys()].some((file) => file === name || file.startsWith(`${name}/`)),
  );
  const settings = restrictAnsibleConfig(project.files.get('ansible.cfg')?.toString('utf8') ?? '');
  const made = new Map<string, string | Buffer>([
    ...project.files,
    ['ansible.cfg', settings],
    [REQUIRE_HOST_PLUGIN.path, REQUIRE_HOST_PLUGIN.source],
    ...(own ? [] : [['medic-hosts.yaml', buildAnsibleInventory(hosts)] as const]),
  ]);
  const projectDir = await storeFiles(made, project.scripts, folder);
  const file = relative(project.folder, play).split(sep).join(posix.sep);
  return {
    command: (host, variables) =>
      [
        `cd ${quote(projectDir)} &&`,
        `ansible-playbook --inventory ${own ?? 'medic-hosts.yaml'} --limit ${host}`,
        ...(Object.keys(variables).length > 0 ? [`--extra-vars ${quote(JSON.stringify(variables))}`] : []),
        quote(file),
      ].join(' '),
  };
}

/** Stores the files atomically, even if another process stores the same files concurrently. */
async function storeFiles(
  files: ReadonlyMap<string, string | Buffer>,
  scripts: ReadonlySet<string>,
  folder: string,
): Promise<string> {
  const hash = createHash('sha256');
  for (const [name, content] of files)
    hash.update(`${JSON.stringify(name)} ${content.length} ${scripts.has(name)}\n`).update(content);
  const projectDir = join(folder, hash.digest('hex').slice(0, 16));
  if (existsSync(projectDir)) return projectDir;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const fresh = await mkdtemp(join(folder, 'new-'));
  for (const [name, content] of files) {
    await mkdir(dirname(join(fresh, name)), { recursive: true });
    await writeFile(join(fresh, name), content, { mode: scripts.has(name) ? 0o777 : 0o666 });
  }
  await rename(fresh, projectDir).catch(() => rm(fresh, { recursive: true, force: true }));
  return projectDir;
}

/** Uses the connection settings in medic.yaml. Hosts without a transport are omitted. */
function buildAnsibleInventory(hosts: readonly HostSettings[]): string {
  const reached = hosts.filter(({ transport }) => transport !== 'none');
  return stringify({
    all: { hosts: Object.fromEntries(reached.map((host) => [host.name, buildHostVariables(host)])) },
  });
}

function buildHostVariables({ address, transport, ssh = {}, sudo }: HostSettings): Variables {
  const become: Variables = sudo ? { ansible_become: true } : {};
  // Use the Python that runs Ansible, as Ansible itself does for localhost.
  if (transport === 'local')
    return { ansible_connection: 'local', ansible_python_interpreter: '{{ ansible_playbook_python }}', ...become };
  const sshArguments = `${ssh.config ? `-F ${quoteIfNeeded(ssh.config)}` : ''}${formatJumpOption(ssh)}`.trim();
  return {
    ansible_host: ssh.address ?? address,
    ...(ssh.port === undefined ? {} : { ansible_port: ssh.port }),
    ...(ssh.user === undefined ? {} : { ansible_user: ssh.user }),
    ...(ssh.identity === undefined ? {} : { ansible_ssh_private_key_file: ssh.identity }),
    ...(sshArguments && { ansible_ssh_common_args: sshArguments }),
    ...become,
  };
}
