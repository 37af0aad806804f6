# shellcheck shell=bash
# Rebuilds a file as it is in the healthy snapshot. Follows content.sh and labels.sh. The file is recognised by its
# checksum, because rolling the step back and making it again replaces its inode.
#
# From Medic:
#   from    the state of the file that the recipe refers to
#   recipe  one piece per line: `+TEXT` for a line of text, or `START COUNT [crlf]` for a run of the current lines
#   size    the size of the result, in bytes
#   owner   its `user:group`
#   mode    its octal mode
# From path.sh and frame.sh: real, name, dir
declare -g from recipe size owner mode real name dir

# Stops unless the file can be replaced without loss. Sets `lines` to its lines.
check() {
  [ "$(state)" = "$from" ] || fail "$real has changed since it was compared"
  must_know_owner
  lines=()
  exists "$name" || return 0
  [ "$(stat -c %h "$name")" = 1 ] || fail "$real has several hard links, which the step would separate"
  must_have_no_capabilities < <(printf '%s\0' "$name")
  mapfile -t lines < "$name"
}

# Prints the file that the recipe describes.
render() {
  local piece line cr=$'\r' text=
  while IFS= read -r piece; do
    if [[ $piece == +* ]]; then
      text+=${piece:1}$'\n'
    elif [[ $piece =~ ^([0-9]+)\ ([0-9]+)\ (crlf)?$ ]]; then
      local start=${BASH_REMATCH[1]} count=${BASH_REMATCH[2]} is_crlf=${BASH_REMATCH[3]}
      for line in "${lines[@]:start:count}"; do
        text+=${line%"$cr"}${is_crlf:+$cr}$'\n'
      done
    fi
  done < <(printf '%s\n' "$recipe")
  printf %s "${text:0:size}"
}

# Writes the rebuilt file to $dir/new.
write_new() {
  render > "$dir/new" || return
  chown "$owner" "$dir/new" || return
  chmod "$mode" "$dir/new"
}

# Keeps a copy of the file, if there is one.
save() {
  if exists "$name"; then
    copy "$name" "$dir/prior"
  fi
}

# Creates the file, or replaces it and keeps its extended attributes.
apply() {
  if [ "$from" = absent ]; then
    write_new || return
    inherit_label "$dir/new"
    install_new -n || return
    restore_label
  else
    copy "$name" "$dir/new" || return
    chmod u+w "$dir/new" || return
    write_new || return
    install_new -f
  fi
}

# Removes the created file, or puts the copy back. After an unfinished step, the file may be someone else's.
revert() {
  if [ "$from" = absent ]; then
    if [ ! -s "$dir/after" ]; then
      cmp -s "$name" <(render) || return
    fi
    rm -f "$name" || return
  else
    copy "$dir/prior" "$dir/new" || return
    install_new -f || return
  fi
  reload_units
}
