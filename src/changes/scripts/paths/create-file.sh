# shellcheck shell=bash
# Creates a file. Follows content.sh and labels.sh.
#
# From Medic:
#   content  the file's text
#   owner    its `user:group`
#   mode     its octal mode
# From path.sh and frame.sh: name, dir
declare -g content owner mode name dir

# Stops if the path is taken or the owner is unknown.
check() {
  must_be_absent
  must_know_owner
}

# Prepares the file in Medic's folder, and then moves it into place.
apply() {
  printf %s "$content" > "$dir/new" || return
  chown "$owner" "$dir/new" || return
  chmod "$mode" "$dir/new" || return
  inherit_label "$dir/new"
  install_new -n || return
  restore_label
}

# Removes the file. After an unfinished step it may be someone else's, so its content is compared first.
revert() {
  if [ ! -s "$dir/after" ]; then
    cmp -s "$name" <(printf %s "$content") || return
  fi
  rm -f "$name" || return
  reload_units
}
