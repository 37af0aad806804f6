# shellcheck shell=bash
# Shared by all changes to a path. Such a change defines `revert` instead of `undo`. It may replace `survey`,
# `resolve_to` and `is_restored`.
#
# From Medic:
#   path         the path to change
#   to           the destination of a move or the target of a link, if any
#   follow       set if the change acts on what a symbolic link leads to, and not on the link itself
#   judged_path  where `path` led when the policy evaluated the change
#   judged_to    the same for `to`
#   owner        `user:group`, for the kinds that set one
#   deferred     see frame.sh, which also sets `action` and `dir`
#
# `locate` sets:
#   real     `path`, with symbolic links resolved
#   real_to  the same for `to`
#   name     `real`, relative to the working directory
declare -g path to follow judged_path judged_to owner deferred action dir

# Sets `found` to the path $1 with its symbolic links resolved. The last component is resolved only if $2 is set.
resolve() {
  # The dot keeps the substitution from dropping line breaks at the end of a name.
  if [ -n "$2" ]; then
    found=$(readlink -m -- "$1" && echo .)
    found=${found%??}
  else
    found=$(readlink -m -- "${1%/*}/" && echo .)
    found=${found%??}
    found=${found%/}/${1##*/}
  fi
  case $found in
    *[[:cntrl:]]*) fail "$1 leads to a name with control characters" ;;
    /*) ;;
    *) fail "$1 cannot be resolved" ;;
  esac
}

# Sets `found` to where `to` leads.
resolve_to() {
  resolve "$to"
}

# Checks whether the paths lead where they did when the policy evaluated the change.
leads_where_judged() {
  [ "$real" = "$judged_path" ] || return
  if [ "$action" = apply ]; then
    [ "$real_to" = "$judged_to" ]
  fi
}

# Changes into the parent directory, so that the change cannot be redirected by replacing a directory in the path.
enter_parent() {
  cd -P -- "${real%/*}/" 2> /dev/null || return
  [ "${PWD%/}" = "${real%/*}" ]
}

# Resolves the paths, and stops unless they lead to what was approved.
locate() {
  resolve "$path" "$follow"
  real=$found
  name=./${real##*/}
  report path "$real"
  real_to=
  if [ -n "$to" ]; then
    resolve_to
    real_to=$found
    report to "$real_to"
  fi
  read_mounts
  if [ "$action" = inspect ]; then
    describe_path
    if [ -n "$deferred" ]; then
      return 0
    fi
  elif ! leads_where_judged; then
    fail "nothing was changed, because a symbolic link now leads elsewhere: $real $real_to"
  fi
  if ! enter_parent; then
    fail "the directory ${real%/*}/ does not exist or cannot be entered: correct the path, or create the directory first"
  fi
  if [ "$action" = apply ] && [ ! -d "$dir" ]; then
    must_be_as_approved
  fi
  survey
}

# Runs once the path is located.
survey() { :; }

# Checks whether the rollback brought the prior state back.
is_restored() {
  [ "$(state)" = "$(< "$dir/before")" ]
}

# A rollback succeeds only if its result can be seen.
undo() {
  revert || return
  is_restored
}

# Unlike `test -e`, this also finds a broken symbolic link.
exists() {
  [ -e "$1" ] || [ -L "$1" ]
}

# Stops if nothing is at the path.
must_exist() {
  exists "$name" || fail "$real does not exist: check the path"
}

# Stops if anything is at the path.
must_be_absent() {
  if exists "$name"; then
    fail "$real already exists: edit it, or set it aside in an earlier step"
  fi
}

# Stops unless the path is a regular file or a directory.
must_be_plain() {
  must_exist
  if [[ -L $name || ! (-f $name || -d $name) ]]; then
    fail "$real is not a file or a directory"
  fi
}

# Stops if the change could lock someone out of the host.
must_have_no_logins() {
  if [ -n "$(find "$name" -xdev -name .ssh -print -quit 2> /dev/null)" ]; then
    fail "$real contains SSH keys: name a path below it"
  fi
}

# Reads a line `INODE LINKS` for each file, and prints the inodes that have more links than lines.
list_shared_inodes() {
  local seen inode links
  sort | uniq -c | while read -r seen inode links; do
    if ((seen < links)); then
      echo "$inode"
    fi
  done
}

# Reads NUL-terminated names, and stops if one of the files has capabilities. Without getcap, any program may have them.
must_have_no_capabilities() {
  local file start
  if command -v getcap > /dev/null; then
    file=$(xargs -0r getcap 2> /dev/null | head -n 1)
    if [ -n "$file" ]; then
      fail "the change would remove file capabilities (${real%/*}/${file#./}): an operator must do this manually"
    fi
    return 0
  fi
  while IFS= read -r -d '' file; do
    start=
    IFS= read -r -d '' -n 4 start 2> /dev/null < "$file"
    if [ "$start" = $'\177ELF' ]; then
      fail "${real%/*}/${file#./} is a program that may have file capabilities: install getcap, so that Medic can check"
    fi
  done
}

# Stops unless the host knows the user and the group, by name or number.
must_know_owner() {
  if ! find / -maxdepth 0 -user "${owner%:*}" -group "${owner#*:}" > /dev/null 2>&1; then
    fail "the host has no user and group $owner"
  fi
}

# Tells systemd about a unit file that was rolled back. It never fails.
reload_units() {
  if [[ $real == */systemd/* ]]; then
    systemctl daemon-reload 2> /dev/null
  fi
  return 0
}
