# shellcheck shell=bash
# Functions that build the view of a container. They run in a new mount namespace.
#
# The view's root is a read-only overlay of a skeleton directory on the container's root. The skeleton provides the
# mount points and hides the masked files. Directories and configuration files are then bind-mounted one by one, which
# makes them writable. Medic's own files are in /.medic, which paths.ts describes.

# add_mount SOURCE TARGET TYPE OPTIONS adds a line to the table for mount_all.
add_mount() {
  table+="${1// /\\040} ${2// /\\040} $3 $4"$'\n'
}

# Mounts the whole table with one process, and empties it. $1 is a file to write it to.
mount_all() {
  printf %s "$table" > "$1" || fail 'a mount failed'
  mount -n -a -T "$1" || fail 'a mount failed'
  table=''
}

# show SOURCE TARGET notes that a path of the machine is to appear in the view. Fails if it cannot.
show() {
  if is_replaced_in_view "$2"; then
    return 1
  fi
  [[ -f $1 || -d $1 ]] || return
  sources+=("$1")
  targets+=("$2")
}

# Sets $layers to the engine's own mount of a running container's root. A mount in another namespace cannot be
# bind-mounted.
find_root() {
  local device root other_device other_root point
  while read -r _ _ device root point _; do
    [ "$point" != / ] || break
  done < "/proc/$pid/mountinfo"
  while read -r _ _ other_device other_root point _; do
    [ "$other_device" = "$device" ] || continue
    point=${point%/}${root#"${other_root%/}"}
    if [ "$point" -ef "/proc/$pid/root" ]; then
      layers=${point%/}
      return
    fi
  done < /proc/self/mountinfo
}

# Shows the directories and configuration files of a running container's root.
show_root_entries() {
  local path target
  for path in "$layers"/{*/,usr/*/,etc/*/,{,etc/}*.{conf,cnf,cfg,ini,json,toml,yaml,yml}}; do
    path=${path%/}
    target=${path#"$layers"}
    if [[ $target != /etc && $target != /usr && ! -L $path && ! -L ${path%/*} ]]; then
      show "$path" "$target"
    fi
  done
}

# Prints the target and source of each of the container's mounts. A mount comes before those inside it.
list_volumes() {
  local at
  for ((at = 1; at + 1 < ${#inspected[@]}; at += 2)); do
    printf '%s\t%s\n' "${inspected[at + 1]}" "${inspected[at]}"
  done | sort
}

# Shows the container's mounts, except those of the machine's own system directories.
show_volumes() {
  local target source
  while IFS=$'\t' read -r target source; do
    case $source in
      / | /etc | /usr | /var | /var/lib | /root | /home | /boot | /run | /var/run | /proc* | /sys* | /dev*) continue ;;
    esac
    if show "$source" "$target"; then
      echo "$target" >> own/shown
    fi
  done < <(list_volumes)
}

# Creates the skeleton and Medic's own folder in the current directory.
create_skeleton() {
  local path
  mkdir -p root empty own/{bin,tmp,journal,machine} "${machine_folders[@]/#/skeleton}" skeleton/{proc,sys,dev,.medic}
  for path in "${masked_files[@]}"; do
    : > "skeleton$path"
  done
  echo 'hosts: files dns' > skeleton/etc/nsswitch.conf
  : > own/shown
}

# Mounts the view's root, with the options $1. Without the image, the skeleton must provide every mount point.
mount_root() {
  local at path
  if [ -n "$layers" ] && mount -n -t overlay -o "$1,lowerdir=skeleton:$layers" medic root 2> /dev/null; then
    echo / >> own/shown
    return
  fi
  for at in "${!sources[@]}"; do
    path=skeleton${targets[at]}
    if [ -d "${sources[at]}" ]; then
      mkdir -p "$path"
    elif mkdir -p "${path%/*}"; then
      : > "$path"
    fi
  done
  mount -n -t overlay -o "$1,lowerdir=skeleton:empty" medic root ||
    fail 'the kernel could not mount an overlay file system'
}

# write_program FILE LINE
write_program() {
  printf '#!/bin/bash\n%s\n' "$2" > "$1"
}

# Writes the programs that behave differently in the view.
# shellcheck disable=SC2016 # The programs expand their own arguments.
write_programs() {
  local restore
  # `outside` re-enters the machine's namespaces through descriptors 6 and 7.
  printf -v restore '%q ' env -u TMPDIR "PATH=$PATH" "HOME=$HOME" bash -c 'exec "$@" 6<&- 7<&-' -
  write_program own/outside "exec nsenter --mount=/proc/self/fd/6 --net=/proc/self/fd/7 $restore"'"$@"'
  # Podman has no daemon, and would otherwise start a container from inside the view.
  write_program "own/bin/$engine" "exec /.medic/outside $engine "'"$@"'
  write_program own/bin/sudo '[ "$1" != -n ] || shift; exec "$@"'
  # df otherwise hides bind mounts of the same device.
  write_program own/bin/df 'exec /bin/df -a "$@"'
  chmod +x own/bin/* own/outside
}

# Mounts the machine's programs, its kernel's file systems and Medic's own folder in the view.
mount_machine_folders() {
  local path
  for path in "${machine_folders[@]}"; do
    if [ -d "$path" ]; then
      add_mount "$path" "$PWD/root$path" none bind,ro
    fi
  done
  add_mount /proc "$PWD/root/proc" none rbind
  add_mount /dev "$PWD/root/dev" none rbind
  add_mount sysfs "$PWD/root/sys" sysfs ro
  add_mount "$PWD/own" "$PWD/root/.medic" none bind
  add_mount "$state/journal" "$PWD/root/.medic/journal" none bind
  mount_all fstab
}

# Makes the view the root directory. The machine's root stays at /.medic/machine for now.
change_root() {
  export PATH=/.medic/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/.medic/tmp TMPDIR=/.medic/tmp
  cd root || return
  pivot_root . ./.medic/machine || return
  cd / || return
}

# Mounts the paths that were shown, with the options $1. The root has changed by now, so that their symbolic links stay
# in the view.
mount_container_paths() {
  local at path
  for at in "${!sources[@]}"; do
    add_mount "/.medic/machine${sources[at]}" "${targets[at]}" none "bind,$1"
  done
  # These interpreters import modules from /etc, /usr/share and /usr/local, which noexec does not prevent.
  for path in {,/usr}/bin/{perl,python3,ruby,node}; do
    if [ -e "$path" ]; then
      add_mount /dev/null "$path" none bind
    fi
  done
  mount_all "$TMPDIR/fstab"
}

# Builds the view, and makes it this shell's root directory.
build_view() {
  local safe=noexec,nosuid,nodev
  mount -n -t tmpfs -o mode=755 medic "$state/view" || fail 'Medic needs permission to mount file systems'
  cd "$state/view" || fail 'Medic needs permission to mount file systems'
  create_skeleton
  if [ -n "$pid" ]; then
    echo "$pid" > own/pid
    find_root
    if [ -n "$layers" ]; then
      show_root_entries
    fi
  fi
  show_volumes
  mount_root "$safe"
  write_programs
  mount_machine_folders
  change_root || fail 'pivot_root failed'
  mount_container_paths "$safe"
  umount -n -l /.medic/machine
  export XTABLES_LOCKFILE=$TMPDIR/xtables.lock OPENSSL_CONF=/dev/null GIT_CONFIG_NOSYSTEM=1
  # Docker forwards the name of a stopped container to a DNS server that may not respond.
  export RES_OPTIONS='timeout:1 attempts:1'
}
