# shellcheck shell=bash
# The paths at which the view of a container does not show the container's own files. enter.sh describes the view.

# The machine's programs run in the view and need these directories.
machine_folders=({,/usr}/{bin,sbin,lib,lib64} /usr/libexec /etc/alternatives)

# These would change which libraries the machine's programs load.
masked_files=(/etc/ld.so.preload /etc/ld.so.cache /etc/nsswitch.conf /etc/sudo.conf)

printf -v replaced_paths '%s|' "${machine_folders[@]}" "${masked_files[@]}" /proc /sys /dev
replaced_paths+=/.medic

# Succeeds if the path $1 is one of them, or is inside one.
is_replaced_in_view() {
  [[ $1/ == @($replaced_paths)/* ]]
}
