import { stringify } from 'yaml';
import { bash } from '../../src/host/bash.js';
import type { AccessLevel } from '../../src/host/settings.js';
import { groupBy } from '../../src/util/group-by.js';
import { quote, quoteIfNeeded } from '../../src/util/quote.js';

/** What one login on one machine needs, for all the services there. */
export interface HostSetup {
  /** The names and addresses by which the machine can recognise itself. The first is its name in an inventory. */
  readonly names: readonly string[];
  readonly user: string;
  readonly level: AccessLevel;
  readonly grants: readonly string[];
  readonly scripts: readonly string[];
}

/* sudo ignores files with a dot in their name, so the rules take effect only once they are checked and renamed. */
const FUNCTIONS = bash`set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
cd /
fail() { echo "error: $*" >&2; exit 1; }
[ "$(id -u)" = 0 ] || fail 'run this script as root'
type visudo > /dev/null || fail 'install sudo first'

begin() {
  user=$1 level=$2 rules=
  id "$user" > /dev/null || fail "create the login $user first, or name another with --user"
  for group in adm systemd-journal; do
    getent group $group > /dev/null && [[ " $(id -nG "$user") " != *" $group "* ]] || continue
    usermod -aG $group "$user"
    echo "changed: $user is in the group $group"
  done
}

rule() { rules+="\"$user\" ALL=($1) NOPASSWD: $2"$'\n'; }

# Allows a command, if its program is installed. A final * allows operands, but no options.
allow() {
  program=$(type -P "$1") || return 0
  # A pack's own reader is polled, and would fill the journal.
  [[ $program != */medic-* ]] || rules+="Defaults!$program !syslog, !pam_session"$'\n'
  if [[ " $2" = *' *' ]]; then rule root "$program $2, !$program #{2%?}-*, !$program $2 -*"
  else rule root "$program $2"; fi
}

finish() {
  file=/etc/sudoers.d/medic-access-#{user//[.@]/_}
  (umask 337; printf '%s\n' "# Medic's access level: $level" "Defaults:\"$user\" !requiretty" "$rules" > "$file.new")
  visudo -cqf "$file.new" || { rm "$file.new"; fail "visudo rejected the rules, so $file is unchanged"; }
  if [ -f "$file" ] && [ "$(< "$file")" = "$(< "$file.new")" ]; then rm "$file.new"
  else mv "$file.new" "$file"; echo "changed: $file"; fi
  if [ "$level" != repair ] && sudo -l -U "$user" bash > /dev/null; then
    echo "warning: another sudoers rule gives $user a root shell" >&2
  fi
  echo "$user has the level $level"
}`;

const IS_HOST = bash`here=" #{1:-$HOSTNAME #{HOSTNAME%%.*} $(hostname -I 2> /dev/null || :)} " level=
is_host() { for name; do [[ $here != *" $name "* ]] || return 0; done; false; }`;

/** In sudoers, a program without arguments may get any, and `""` means none. */
function formatGrant(grant: string): string {
  const [program = '', ...rest] = grant.trim().split(/\s+/);
  const words = rest.map((word, at) =>
    word === '*' && at === rest.length - 1 ? word : word.replace(/[\\,:=#*?[\]^]/g, '\\$&'),
  );
  return `allow ${quoteIfNeeded(program)} ${quote(words.join(' ') || '""')}`;
}

const formatSetup = ({ user, level, grants, scripts }: HostSetup): string =>
  [
    `begin ${quoteIfNeeded(user)} ${level}`,
    ...(level === 'repair' ? ['rule ALL:ALL ALL  # full root access'] : grants.map(formatGrant)),
    'finish',
    ...scripts.map((script) => `(\nset +u\n${script.trim()}\n) < /dev/null`),
  ].join('\n');

/** If the hosts differ, the script finds its own by name or address, or takes the name as its argument. */
export function buildAccessScript(setups: readonly HostSetup[]): string {
  const groups = [...groupBy(setups, formatSetup)];
  const header = '#!/bin/bash\n# Grants Medic its access. Run it as root on each host. It is safe to run again.';
  if (groups.length === 1) return [header, FUNCTIONS, groups[0]?.[0]].join('\n\n');
  const branches = groups.map(
    ([body, hosts]) =>
      `if is_host ${hosts.flatMap(({ names }) => names.map(quoteIfNeeded)).join(' ')}; then\n${body}\nfi`,
  );
  const unknown = `[ -n "$level" ] || fail 'this host was not recognised: pass its name in medic.yaml as the argument'`;
  return [header, FUNCTIONS, IS_HOST, ...branches, unknown].join('\n\n');
}

export function buildAccessPlay(setups: readonly HostSetup[]): string {
  const plays = [...groupBy(setups, formatSetup).values()].map((hosts) => ({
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
