import { quote } from '../../util/quote.js';
import { bash } from '../bash.js';
import { MACHINE_FOLDERS, MASKED_FILES, NOT_SHOWN_PATTERN, STATE_FOLDER, VIEW } from './paths.js';

export interface ContainerRef {
  readonly engine: 'docker' | 'podman';
  readonly name: string;
}

/**
 * Builds the script that replaces the current bash with one inside a container. The new bash reads the rest of standard
 * input. It runs the programs of the machine that hosts the container, so the image needs no shell or tools.
 *
 * The new bash joins the container's network namespace, or an empty one if the container is not running. Its root
 * directory is the "view": a private mount of the container's files, with the machine's program directories on top. The
 * bash stays in the machine's PID namespace and cgroup, so it survives a restart of the container and does not count
 * towards the container's limits.
 */
export const buildEnterScript = ({ engine, name }: ContainerRef): string =>
  `exec bash --noprofile --norc -c ${quote(`engine=${engine} name=${quote(name)}\n${SCRIPT}`)}`;

/** Prints the main process's PID, followed by two lines for each mount: its source and its destination. */
const INSPECT_FORMAT = [
  '{{println .State.Pid}}',
  '{{println .HostsPath}}{{println "/etc/hosts"}}{{println .ResolvConfPath}}{{println "/etc/resolv.conf"}}',
  '{{range .Mounts}}{{println .Source}}{{println .Destination}}{{end}}',
].join('');

/** Prints the overlay layers, or nothing if the container never started, since they then lack mount points. */
const LAYERS_FORMAT =
  '{{if ne .State.Status "created"}}{{.GraphDriver.Data.UpperDir}}:{{.GraphDriver.Data.LowerDir}}{{end}}';

/*
 * The script that enters a container. It builds a private mount of the container's files, called the view, and starts
 * bash there. The output of `docker inspect` or `podman inspect` is cached while the container's main process stays the
 * same. The script saves itself as `$state/enter`, so that an operator can enter the container in the same way.
 *
 * A mount in another namespace cannot be bind-mounted, so `find_root` looks for the engine's own mount of the
 * container's root. A stopped container has no such mount. Its layers are then opened read-only, because the engine may
 * mount them at any time.
 *
 * The view's root is a read-only overlay of a skeleton directory on the container's root. The skeleton provides the
 * mount points and hides `MASKED_FILES`. Directories and configuration files are then bind-mounted one by one, which
 * makes them writable.
 *
 * Inside the view, `docker` or `podman` is a wrapper that re-enters the machine's namespaces through descriptors 6 and
 * 7. Podman has no daemon, and would otherwise start a container from inside the view. `df` is wrapped to add `-a`,
 * because it otherwise hides bind mounts of the same device.
 */
const SCRIPT = bash`
fail() { echo "cannot enter the container $name: $*"; exit 1; }
add_mount() { table+="#{1// /\\040} #{2// /\\040} $3 $4"$'\n'; }
mount_all() { printf %s "$table" > "$1" && mount -n -a -T "$1" || fail 'a mount failed'; table=; }
add_program() { printf '#!/bin/bash\n%s\n' "$2" > "own/bin/$1"; }
show() {
  case $2 in ${NOT_SHOWN_PATTERN}) return 1 ;; esac
  [ -f "$1" ] || [ -d "$1" ] || return
  sources+=("$1"); targets+=("$2")
}
find_root() {
  local device root other part point
  while read -r _ _ device root point _ && [ "$point" != / ]; do :; done < /proc/$pid/mountinfo
  while read -r _ _ other part point _; do
    [ "$other" = "$device" ] && point=#{point%/}#{root#"#{part%/}"} && [ "$point" -ef /proc/$pid/root ] &&
      { layers=#{point%/}; return; }
  done < /proc/self/mountinfo
}
list_mounts() {
  local path at
  [ -z "$pid" ] || [ -z "$layers" ] ||
    for path in "$layers"/{*/,usr/*/,etc/*/,{,etc/}*.{conf,cnf,cfg,ini,json,toml,yaml,yml}}; do
      path=#{path%/}; at=#{path#"$layers"}
      [[ $at = /etc || $at = /usr || -L $path || -L #{path%/*} ]] || show "$path" "$at"
    done
  # Sorted by destination, so that a mount comes before those inside it.
  while IFS=$'\t' read -r at path; do
    case $path in / | /etc | /usr | /var | /var/lib | /root | /home | /boot | /run | /var/run | /proc* | /sys* | /dev*) continue ;; esac
    show "$path" "$at" && echo "$at" >> own/shown
  done < <(for ((at = 1; at + 1 < #{#lines[@]}; at += 2)); do printf '%s\t%s\n' "#{lines[at + 1]}" "#{lines[at]}"; done | sort)
}
build_view() {
  local path at safe=noexec,nosuid,nodev
  mount -n -t tmpfs -o mode=755 medic "$state/view" && cd "$state/view" || fail 'Medic needs permission to mount file systems'
  mkdir -p root empty own/{bin,tmp,journal,machine} skeleton{${[...MACHINE_FOLDERS, '/proc', '/sys', '/dev', VIEW.folder].join(',')}}
  for path in ${MASKED_FILES.join(' ')}; do : > skeleton$path; done
  echo 'hosts: files dns' > skeleton/etc/nsswitch.conf
  [ -z "$pid" ] || { echo $pid > own/pid; find_root; }
  : > own/shown; list_mounts
  if [ -n "$layers" ] && mount -n -t overlay -o "$safe,lowerdir=skeleton:$layers" medic root 2> /dev/null; then echo / >> own/shown
  else
    for at in "#{!sources[@]}"; do
      path=skeleton#{targets[at]}
      if [ -d "#{sources[at]}" ]; then mkdir -p "$path"; else mkdir -p "#{path%/*}" && : > "$path"; fi
    done
    mount -n -t overlay -o "$safe,lowerdir=skeleton:empty" medic root || fail 'the kernel could not mount an overlay file system'
  fi
  add_program ../outside "exec nsenter --mount=/proc/self/fd/6 --net=/proc/self/fd/7 $(printf '%q ' env -u TMPDIR "PATH=$PATH" "HOME=$HOME" \
    bash -c 'exec "$@" 6<&- 7<&-' -)\"\$@\""
  add_program $engine "exec ${VIEW.outside} $engine \"\$@\""
  add_program sudo '[ "$1" != -n ] || shift; exec "$@"'
  add_program df 'exec /bin/df -a "$@"'
  chmod +x own/bin/* own/outside
  for path in ${MACHINE_FOLDERS.join(' ')}; do [ ! -d $path ] || add_mount $path "$PWD/root$path" none bind,ro; done
  for path in /proc /dev; do add_mount $path "$PWD/root$path" none rbind; done
  add_mount sysfs "$PWD/root/sys" sysfs ro
  add_mount "$PWD/own" "$PWD/root${VIEW.folder}" none bind
  add_mount "$state/journal" "$PWD/root${VIEW.journal}" none bind
  mount_all fstab
  # The container's paths are mounted after the root has changed, so that their symbolic links stay in the view.
  export PATH=${VIEW.folder}/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=${VIEW.folder}/tmp TMPDIR=${VIEW.folder}/tmp
  cd root && pivot_root . .${VIEW.folder}/machine && cd / || fail 'pivot_root failed'
  for at in "#{!sources[@]}"; do add_mount "${VIEW.folder}/machine#{sources[at]}" "#{targets[at]}" none bind,$safe; done
  # These interpreters import modules from /etc, /usr/share and /usr/local, which noexec does not prevent.
  for path in {,/usr}/bin/{perl,python3,ruby,node}; do [ ! -e $path ] || add_mount /dev/null $path none bind; done
  mount_all $TMPDIR/fstab
  umount -n -l ${VIEW.folder}/machine
  export XTABLES_LOCKFILE=$TMPDIR/xtables.lock OPENSSL_CONF=/dev/null GIT_CONFIG_NOSYSTEM=1
  # Docker forwards the name of a stopped container to a DNS server that may not respond.
  export RES_OPTIONS='timeout:1 attempts:1'
}
identify() {
  local stat boot
  pid=#{lines[0]#0}
  [ -n "$pid" ] && read -r stat < /proc/$pid/stat && read -r boot < /proc/sys/kernel/random/boot_id || return
  set -- #{stat##*) }; run="$boot #{20}"
} 2> /dev/null
inspect() {
  local text run
  mapfile -t lines 2> /dev/null < "$state/inspected" && identify && [ "#{lines[-1]}" = "$run" ] && return
  text=$($engine inspect --type container --format '${INSPECT_FORMAT}' "$name" 2>&1) || fail "$text"
  mapfile -t lines <<< "$text"
  identify && printf '%s\n' "$text" "$run" > "$state/inspected.$$" && mv -f "$state/inspected.$$" "$state/inspected"
}
open_container() {
  [ $EUID = 0 ] || fail 'this needs root: set access: repair on the host'
  PATH=$PATH:/usr/sbin:/sbin state=${STATE_FOLDER}/$name
  [ -d "$state/view" ] || (umask 077; mkdir -p "$state"/{journal,view}) || fail "$state cannot be created"
  local saved; read -r -d '' saved 2> /dev/null < "$state/enter"
  [ "#{BASH_EXECUTION_STRING:-$saved}" = "$saved" ] || printf %s "$BASH_EXECUTION_STRING" > "$state/enter"
  inspect; layers=
  if [ -z "$pid" ] || ! { exec 4< /proc/$pid/ns/uts 5< /proc/$pid/ns/net; } 2> /dev/null; then
    pid= layers=$($engine inspect --type container --format '${LAYERS_FORMAT}' "$name" 2> /dev/null)
    join=(unshare --net)
  else join=(nsenter --uts=/proc/self/fd/4 --net=/proc/self/fd/5 unshare); fi
  exec 6< /proc/self/ns/mnt 7< /proc/self/ns/net
}
open_container < /dev/null
exec "#{join[@]}" --mount --propagation private bash --noprofile --norc -c "$(declare -f; declare -p engine name state pid layers lines)"'
  exec 4<&- 5<&-; umask 022; build_view < /dev/null; exec bash --noprofile --norc "$@"' - "$@"`;
