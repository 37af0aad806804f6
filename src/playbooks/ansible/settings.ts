/**
 * Ansible's search path settings, with values relative to the play's folder. Medic sets them so that Ansible cannot
 * load unapproved roles or plugins from elsewhere.
 */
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

/**
 * Overrides the search paths in the user's `ansible.cfg`, so that Ansible can load only what was approved. The user's
 * other settings are preserved.
 */
export function restrictAnsibleConfig(own: string): string {
  const lines = own.split(/\r?\n/);
  const isEnforced = (line: string) =>
    Object.hasOwn(ENFORCED_SETTINGS, /^\s*(\w+)\s*[=:]/.exec(line)?.[1]?.toLowerCase() ?? '');
  const kept = lines.filter((line) => !isEnforced(line));
  const enforcedLines = Object.entries(ENFORCED_SETTINGS).map(([name, value]) => `${name} = ${value}`);
  const at = kept.findIndex((line) => /^\s*\[defaults\]/i.test(line));
  if (at < 0) return ['[defaults]', ...enforcedLines, ...kept].join('\n');
  return [...kept.slice(0, at + 1), ...enforcedLines, ...kept.slice(at + 1)].join('\n');
}
