# shellcheck shell=bash
# Changes the options of a mount. Follows mount-point.sh.
#
# From Medic:
#   options  the new options, separated by commas
# From path.sh and frame.sh: real, dir
#
# `check` sets:
#   flags  the mount's own options
#   back   the options that revert the change, each after a comma
#   scope  `bind,` if only this mount has to change. Without it, every mount of the same file system changes.
declare -g options real dir

# Stops unless the current value of each option is known.
check() {
  local current option
  must_be_mounted
  current=,$(read_columns OPTIONS),
  back=
  scope=bind,
  for option in ${options//,/ }; do
    case $option in
      rw | ro)
        # The list of options starts with one of these two.
        back+=,${current:1:2}
        if [[ $(read_columns FS-OPTIONS) != rw* ]]; then
          scope=
        fi
        ;;
      exec | noexec)
        if [[ $current == *,noexec,* ]]; then
          back+=,noexec
        else
          back+=,exec
        fi
        ;;
      *)
        [[ $current =~ ,${option%=*}=[^,]* ]] || fail "$real has no option ${option%=*} to restore"
        back+=${BASH_REMATCH[0]}
        scope=
        ;;
    esac
  done
  flags=$(read_columns VFS-OPTIONS)
}

# Records the options for the rollback.
save() {
  echo "$scope$flags$back" > "$dir/options"
}

# Repeats the mount's own options, which a remount would otherwise reset.
apply() {
  mount -o "remount,$scope$flags,$options" "$real"
}

# Remounts with the recorded options.
revert() {
  mount -o "remount,$(< "$dir/options")" "$real"
}
