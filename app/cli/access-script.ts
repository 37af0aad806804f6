import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ACCESS_LEVELS, type AccessLevel } from '../../src/host/settings.js';
import { groupBy } from '../../src/util/group-by.js';
import { packageRoot } from '../../src/util/package-root.js';
import { quote, quoteIfNeeded } from '../../src/util/quote.js';

/** What one login on one machine needs, for all the services there. */
export interface HostSetup {
  /** The names and addresses by which the machine can recognise itself. The first is its name in an inventory. */
  readonly names: readonly string[];
  /** Unlike `names`, these include the addresses that another machine has too. */
  readonly addresses: readonly string[];
  readonly user: string;
  readonly level: AccessLevel;
  readonly grants: readonly string[];
  readonly scripts: readonly string[];
}

const SHELL_FILES = ['main.sh', 'choose-host.sh', 'sudo-rules.sh', 'apparmor.sh'];

const readShellFile = (name: string): string =>
  readFileSync(join(packageRoot(), 'app/cli/access-script', name), 'utf8')
    .replace('# shellcheck shell=bash\n', '')
    .trim();

/**
 * If the hosts differ, the script finds its own by name and address, or takes the name as its argument. It starts on its
 * last line, so a copy that was cut short does nothing.
 *
 * @param otherAddresses - The known hosts that the script is not for. It refuses to run there.
 */
export function buildAccessScript(setups: readonly HostSetup[], otherAddresses: readonly string[] = []): string {
  const machines = [...groupBy(setups, ({ names }) => names.join(' ')).values()];
  const groups = [...groupBy(machines, (logins) => logins.map(identifySetup).join()).values()];
  const lowest = ACCESS_LEVELS.find((level) => setups.some((setup) => setup.level === level));
  const entries = [
    ...groups.flatMap((same, at) => same.map((logins) => formatEntry(`setup_${at + 1}`, logins, lowest))),
    ...otherAddresses.map((address) => `entry none '' ${quoteIfNeeded(address)}`),
    ...(groups.length === 1 ? ['fallback=setup_1'] : []),
  ];
  return [
    ...SHELL_FILES.map(readShellFile),
    ...groups.flatMap(([logins = []], at) => formatSetup(`setup_${at + 1}`, logins)),
    formatFunction('list_hosts', entries),
    'main "$@"',
  ].join('\n\n');
}

const identifySetup = ({ user, level, grants, scripts }: HostSetup): string =>
  JSON.stringify([user, level, level === 'repair' ? [] : grants, scripts]);

const formatFunction = (name: string, lines: readonly string[]): string =>
  `${name}() {\n  ${lines.join('\n  ') || ':'}\n}`;

/** A name alone is enough for the lowest level, which cannot be too high for any of the hosts. */
function formatEntry(setup: string, logins: readonly HostSetup[], lowest: AccessLevel | undefined): string {
  const { names = [], addresses = [] } = logins[0] ?? {};
  const required = logins.every(({ level }) => level === lowest) ? [] : addresses;
  return `entry ${setup} ${quote(required.join(' '))} ${names.map(quoteIfNeeded).join(' ')}`;
}

/** Defines the function `name`, which calls its argument once for each login, and the functions that it passes on. */
function formatSetup(name: string, logins: readonly HostSetup[]): readonly string[] {
  const parts = logins.map(({ user, level, grants, scripts }, at) => {
    const prefix = `${name}_login_${at + 1}`;
    const rules = level === 'repair' ? ['rule ALL:ALL ALL  # full root access'] : grants.map(formatGrant);
    const packs = scripts.map((_, index) => `${prefix}_pack_${index + 1}`);
    return {
      call: ['"$1"', quoteIfNeeded(user), level, `${prefix}_grants`, ...packs].join(' '),
      functions: [
        formatFunction(`${prefix}_grants`, rules),
        // A pack's script may have here-documents, which cannot be indented, or nothing but comments.
        ...scripts.map((script, index) => `${packs[index]}() {\n:\n${script.trim()}\n}`),
      ],
    };
  });
  const calls = parts.map(({ call }) => call);
  return [formatFunction(name, calls), ...parts.flatMap(({ functions }) => functions)];
}

function formatGrant(grant: string): string {
  const [program = '', ...words] = grant.trim().split(/\s+/);
  return `allow ${quoteIfNeeded(program)} ${quote(words.join(' '))}`;
}

export function buildAccessPlay(setups: readonly HostSetup[]): string {
  const plays = [...groupBy(setups, identifySetup).values()].map((hosts) => ({
    name: 'Grant Medic its access',
    hosts: hosts.map(({ names }) => names[0]),
    become: true,
    gather_facts: false,
    tasks: [
      {
        name: `Grant the level ${hosts[0]?.level}`,
        'ansible.builtin.command': { cmd: 'bash -s', stdin: `{% raw %}${buildAccessScript(hosts)}\n{% endraw %}` },
        register: 'granted',
        changed_when: "'changed:' in granted.stdout",
      },
    ],
  }));
  return stringify(plays, { lineWidth: 0, version: '1.1' }).trimEnd();
}
