import { quote } from '../../util/quote.js';
import { bash } from '../bash.js';
import type { ShellRequest } from '../host.js';
import { BROKER_SCRIPT } from './broker-script.js';

/** Set to `yes` in a query's environment if the host could apply every restriction. */
export const ENFORCED_VARIABLE = 'MEDIC_READ_ENFORCED';

/**
 * Returns the command line that a transport runs for a request. A read is wrapped in a script that takes away its power
 * to change the host. The script replaces the first bash, so that its text does not appear in process lists.
 *
 * @param place - `own` for Medic's own folders, such as a lab or a source repository. Only Medic's user can open them.
 */
export function buildCommandLine(
  { command, read }: Pick<ShellRequest, 'command' | 'read'>,
  place: 'host' | 'own',
): string {
  if (read === undefined) return command;
  const script = `${read.guard ?? 'within_level() { :; }'}\nplace=${place} use_sudo=${read.sudo ? 1 : ''}${SCRIPT}`;
  return `MEDIC_QUERY=${quote(command)} exec bash --noprofile --norc <(printf %s ${quote(script)})`;
}

const NOBODY = '65534';

/**
 * A group that no process has. Linux lets a process use `/proc/PID/root` if their users and groups are the same, which
 * would lead back to the writable mounts.
 */
const UNUSED_GROUP = '65533';

/*
 * Runs in new namespaces, with the privilege to mount. It makes every mount read-only, and covers the login's SSH keys
 * and every Unix socket except those for name lookups, because a read-only mount does not prevent connections. It then
 * runs its arguments, which drop that privilege. It stays as the namespace's first process, which ignores signals.
 */
const ISOLATE = bash`
for_writable_mounts() {
  local id point options
  while read -r id _ _ _ point options _; do
    [[ $options = ro* || $point = "$dir/tmp" ]] || "$1" "$point" "remount,bind,ro#{options#rw}" $id
  done < /proc/self/mountinfo
}
list_remount() { echo "/ $1 none $2"; }
remount() {
  local point key id=$3
  printf -v point %b "#{1//\\/\\0}"
  mount -n -o "$2" / "$point" || ! mountpoint -q "$point" && return
  [[ -d $point || -f $point ]] && { while read -r key id && [ "$key" != mnt_id: ]; do :; done < /proc/self/fdinfo/5; } 5< "$point"
  [ "#{id:-$3}" != "$3" ] || enforced=no
}
list_covers() {
  local socket
  [ ! -d "$home/.ssh" ] || echo "medic #{home// /\\040}/.ssh tmpfs ro,mode=0"
  { grep -ao ' /.*' /proc/net/unix; printf ' %s\n' /run/{,*/,user/*/{,*/}}*.sock; } | sort -u | while read -r socket; do
    case $socket in */nscd/* | */sss/pipes/nss | /run/systemd/resolve/* | /run/systemd/userdb/*) continue ;; esac
    [ ! -S "$socket" ] || echo "$dir/tmp/.closed #{socket// /\\040} none bind,ro"
  done
}
isolate() {
  local point options enforced=yes table=$dir/tmp/.fstab
  mount -n -t tmpfs -o size=64m,mode=1777,nosuid,nodev medic "$dir/tmp" 2>&1 && (umask 777; : > "$dir/tmp/.closed") || exit
  { for_writable_mounts list_remount; list_covers; } > "$table"
  mount -n -a -T "$table"
  # That skips the root. Check the result, and finish the job. A mount may fail if another mount hides it.
  for_writable_mounts remount
  while read -r _ point _ options; do
    [[ $options != bind* || ! -S #{point//\\040/ } ]] || enforced=no
  done < "$table"
  "$@" "$BASH" --noprofile --norc "$dir/start" $enforced "$dir/tmp" 2>&1
  exit
} 2> /dev/null`;

/*
 * Runs the query with every restriction, or returns if the host cannot apply them. Root becomes `nobody`, but can still
 * read any file. Any other login keeps its user and groups, so it reads the same files as before. Its namespaces are
 * created through sudo, or else inside a user namespace. The PID namespace puts the host's processes out of reach of
 * signals, although the host's /proc still lists them. Where AppArmor restricts user namespaces, the access script
 * installs a copy of unshare that may create them.
 */
const CONFINE = bash`
confine() {
  local PATH=$PATH:/usr/sbin:/sbin enter=(unshare --mount --ipc --pid --fork) drop=(setpriv --no-new-privs)
  local permitted=/usr/local/sbin/medic-unshare-$EUID
  [ ! -x $permitted ] || enter[0]=$permitted
  if [ $login = 0 ]; then drop=("#{as_reader[@]}")
  elif [ $EUID = 0 ]; then drop+=(--reuid=$login --regid=${UNUSED_GROUP} --groups=$groups --inh-caps=$no_caps --bounding-set=$no_caps)
  else enter+=(--user --map-root-user); drop+=(--securebits=+noroot,+noroot_locked --inh-caps=$no_caps --bounding-set=$no_caps); fi
  { "#{enter[@]}" "#{drop[@]}" true; } < /dev/null > /dev/null 2>&1 || return
  : > "$dir/started"
  exec "#{enter[@]}" "$BASH" --noprofile --norc "$dir/functions" isolate "#{drop[@]}"
}`;

/*
 * Runs the query on a host without namespaces. Root still becomes `nobody`, and other logins lose sudo if the host has
 * setpriv. In an ordinary container, root cannot pass on the capability to read. A query in Medic's own folders then
 * stays root, without capabilities.
 */
const RESTRICT = bash`
restrict() {
  local PATH=$PATH:/usr/sbin:/sbin drop ways=('setpriv --no-new-privs' env)
  case $login,$place in
    0,own) ways=("#{as_reader[*]}" "setpriv --no-new-privs --inh-caps=$no_caps --bounding-set=$no_caps" env) ;;
    0,host) ways=("#{as_reader[*]}" "$as_nobody" 'chroot --userspec=${NOBODY}:${UNUSED_GROUP} /') ;;
  esac
  for drop in "#{ways[@]}"; do
    ! { $drop true; } < /dev/null > /dev/null 2>&1 || exec $drop "$BASH" --noprofile --norc "$dir/start" no "#{TMPDIR:-/tmp}"
  done
  echo 'medic: the query did not run, because this host cannot run it as a user other than root' >&2
  exit 126
}`;

/*
 * The script that prepares a folder for the query, starts the broker for privileged reads, and runs the query. The
 * folder is in memory if possible, so that queries work while the disk is full.
 *
 * The query's own mount table shows every file system as read-only, which would mislead an investigation. Paths to that
 * table are therefore replaced with the path to this script's table. `no_setuid_fixup` makes access(2) honour the
 * capability to read.
 *
 * A `setpriv` from before late 2020 rejects `-all` on a kernel that is newer than its build, so it is given each
 * capability's number. The oldest versions know no numbers, which is why `-all` is tried first.
 */
const SCRIPT = bash`${BROKER_SCRIPT}${ISOLATE}${CONFINE}${RESTRICT}
create_folder() {
  local base
  for base in /dev/shm "#{TMPDIR:-/tmp}" /var/tmp "$HOME"; do
    dir=$(mktemp -d "$base/medic-read.XXXXXXXXXX") || continue
    echo > "$dir/start" && chmod 755 "$dir/start" && [ -x "$dir/start" ] && return
    rm -rf "$dir"
  done 2> /dev/null
  echo 'medic: the query did not run, because no temporary directory is writable and allows programs' >&2
  exit 126
}
query=$MEDIC_QUERY; unset MEDIC_QUERY
for table in /proc/mounts /etc/mtab /proc/self/mounts; do query=#{query//$table//proc/$$/mounts}; done
query=#{query//\/proc\/self\/mountinfo//proc/$$/mountinfo}
login=$EUID groups=#{GROUPS[*]} home=~ login_path=$PATH:/usr/sbin:/sbin; groups=#{groups// /,}
no_caps=-all
if ! PATH=$login_path setpriv --inh-caps=-all true && read -r last_cap < /proc/sys/kernel/cap_last_cap; then
  no_caps=-cap_0; for ((cap = 1; cap <= last_cap; cap++)); do no_caps+=,-cap_$cap; done
fi < /dev/null > /dev/null 2>&1
as_nobody='setpriv --no-new-privs --reuid=${NOBODY} --regid=${UNUSED_GROUP} --clear-groups'
as_reader=($as_nobody --securebits=+no_setuid_fixup --ambient-caps=+dac_read_search --{inh-caps,bounding-set}=$no_caps,+dac_read_search)
umask 022; create_folder
trap '[ -z "$broker" ] || printf "\nstop\n" >&4; wait; rm -rf "$dir"' EXIT
mkdir "$dir"/{bin,tmp} && mkfifo -m 622 "$dir/requests" || exit 126
[ $login != 0 ] || { chgrp ${UNUSED_GROUP} "$dir" && chmod 750 "$dir"; } 2> /dev/null
PATH=$login_path write_stubs
{
  export -p
  printf 'export ${ENFORCED_VARIABLE}=$1 TMPDIR=$2 BASH_ENV=%q PATH=%q\n' "$dir/aliases" "$dir/bin:$PATH"
  printf 'exec "$BASH" --noprofile --norc -c %q 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-\n' "$query"
} > "$dir/start"
{ declare -p dir login groups home no_caps as_reader; declare -f for_writable_mounts list_remount remount list_covers isolate confine; echo '"$@"'; } > "$dir/functions"
exec 4<> "$dir/requests"
PATH=$login_path serve <&4 4<&- > /dev/null 2>&1 &
broker=$!
if [ -n "$use_sudo" ] && [ $login != 0 ] && sudo -n -l bash < /dev/null > /dev/null 2>&1; then
  sudo -n bash "$dir/functions" confine 2> /dev/null
  code=$?; [ ! -e "$dir/started" ] || exit $code
fi
(confine; restrict)
exit`;
