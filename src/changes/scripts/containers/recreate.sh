# shellcheck shell=bash
# Changes a Compose or env file, and creates a container again from it. Follows units/container.sh and
# compose-preview.sh.
#
# From Medic:
#   unit      the container's name
#   manager   the container engine
#   file      the file to change, or empty to use the files as they are
#   judged    the container's status when the plan was made
#   resolved  the checksum of the project that the policy evaluated
# From `find_compose` and frame.sh: compose, service, action, dir
declare -g unit manager file judged resolved compose service action dir

source ../../../host/scripts/flush.sh

# Finds the container's project.
locate() {
  find_compose "$unit" "$manager" || fail "Compose did not create $unit"
}

# Prints when the container was created.
created() {
  inspect_container '{{.Created}}'
}

# Prints that time, and the file's checksum.
state() {
  if [ -n "$file" ]; then
    echo "created $(created), checksum $(outside cat -- "$file" | checksum)"
  else
    echo "created $(created)"
  fi
}

# Stops if the project or the container is no longer as the approver saw it.
check() {
  local age
  if [ "$(preview 2> /dev/null | checksum)" != "$resolved" ]; then
    fail "the Compose project has changed since the plan was made"
  fi
  if [ "$action" = inspect ]; then
    return 0
  fi
  age=$(ps -o etimes= -p "$(main_pid)" 2> /dev/null)
  if [ "$judged" != running ] && ((${age:-0} >= 30)); then
    fail "$unit has recovered since the plan was made"
  fi
  if [ "$judged" != stopped ] && [ "$(status)" = stopped ]; then
    fail "$unit was stopped on purpose after the approval"
  fi
}

# Records which container it is, and both versions of the file.
save() {
  created > "$dir/created" || return
  if [ -n "$file" ]; then
    outside cat -- "$file" > "$dir/prior" || return
    render > "$dir/new"
  fi
}

# Replaces the file $1 with standard input in one rename, and keeps its attributes. It runs alone in a new shell.
replace_file() {
  local real new
  real=$(readlink -f "$1") || return
  new=$(mktemp "$real.XXXXXX") || return
  if cp -a "$real" "$new" && cat > "$new" && flush_files "$new" && mv -f "$new" "$real"; then
    return 0
  fi
  rm -f "$new"
  return 1
}

# Gives the file on the machine the content of $1.
write_file() {
  if [ -n "$file" ]; then
    outside bash -c "$(declare -f flush_files replace_file); replace_file \"\$1\"" bash "$file" < "$1"
  fi
}

# Compose asks before it recreates a volume whose definition has changed, and takes no input as a refusal.
recreate() {
  outside "${compose[@]}" up --detach --no-deps --no-build --pull never --force-recreate "$service" < /dev/null
}

# Writes the new file, and recreates the container.
apply() {
  write_file "$dir/new" || return
  recreate
}

# Writes the old file, and recreates the container unless it is still the old one.
undo() {
  write_file "$dir/prior" || return
  if [ "$(created)" != "$(< "$dir/created")" ]; then
    recreate
  fi
}
