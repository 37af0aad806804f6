# shellcheck shell=bash
# Replaces whole lines of a text file. Follows content.sh.
#
# From Medic:
#   olds  for each edit, the lines to replace, or empty to append
#   news  for each edit, the new lines, or empty to delete
# From path.sh and frame.sh: real, name, dir
#
# `check` sets:
#   lines     the file's lines
#   replaced  by index in `lines`, the text that takes a line's place
#   added     the text to append
declare -g olds news real name dir

# Finds the only place where the old text of edit $1 occurs, and enters the new text in `replaced`.
place_edit() {
  local i=$1 old n k at count=0
  mapfile -t old < <(printf '%s\n' "${olds[i]}")
  for ((n = 0; n + ${#old[@]} <= ${#lines[@]}; n++)); do
    for k in "${!old[@]}"; do
      [ "${lines[n + k]}" = "${old[k]}" ] || continue 2
    done
    count=$((count + 1))
    at=$n
  done
  if ((count == 0)); then
    fail "the old text of edit $((i + 1)) is not in $real: copy whole lines exactly, with their indentation"
  elif ((count > 1)); then
    fail "the old text of edit $((i + 1)) occurs $count times in $real: add a neighbouring line to both texts"
  fi
  for k in "${!old[@]}"; do
    [ -z "${replaced[at + k]+set}" ] || fail "edit $((i + 1)) overlaps another edit: merge them"
    replaced[at + k]=
  done
  if [ -n "${news[i]}" ]; then
    replaced[at]=${news[i]}$'\n'
  fi
  report line "$i $((at + 1))"
}

# Stops unless the file can be replaced without loss, and each edit has one place in it.
check() {
  local i
  must_exist
  [[ -f $name && -r $name ]] || fail "$real is not a file that Medic can read"
  [ "$(stat -c %s "$name")" -le 1048576 ] || fail "$real is larger than 1 MiB"
  [ "$(stat -c %h "$name")" = 1 ] || fail "$real has several hard links, which an edit would separate"
  [ "$(tr -dc '\000' < "$name" | wc -c)" = 0 ] || fail "$real is not a text file"
  must_have_no_capabilities < <(printf '%s\0' "$name")
  mapfile -t lines < "$name"
  replaced=()
  added=
  for i in "${!olds[@]}"; do
    if [ -z "${olds[i]}" ]; then
      added+=${news[i]}$'\n'
    else
      place_edit "$i"
    fi
  done
}

# Prints the edited file. A last line without a line break stays so, unless text is appended.
render() {
  local n text=
  for n in "${!lines[@]}"; do
    if [ -n "${replaced[n]+set}" ]; then
      text+=${replaced[n]}
    else
      text+=${lines[n]}$'\n'
    fi
  done
  if [ -z "$added" ] && [ -n "$(tail -c 1 "$name")" ]; then
    text=${text%$'\n'}
  fi
  printf %s "$text$added"
}

# Writes standard input to $dir/new, with the owner, mode and attributes of the current file.
write_new() {
  copy "$name" "$dir/new" || return
  chmod u+w "$dir/new" || return
  cat > "$dir/new" || return
  chmod --reference="$name" "$dir/new" || return
  if [ "$(stat -c %u:%g "$name")" != "$(stat -c %u:%g "$dir/new")" ]; then
    fail "the owner of $real cannot be kept without sudo"
  fi
}

# Keeps a copy of the file.
save() {
  cp -a "$name" "$dir/prior"
}

# Replaces the file with the edited one.
apply() {
  render | write_new || return
  install_new -f
}

# Puts the old content and modification time back.
revert() {
  write_new < "$dir/prior" || return
  touch -r "$dir/prior" "$dir/new" || return
  install_new -f || return
  reload_units
}
