# shellcheck shell=bash
# Shows what a Compose project would be with a changed file. Follows the Compose functions of src/host/container/, where
# `outside` runs a command on the container's machine.
#
# From Medic:
#   file    the Compose or env file to change, or empty
#   pieces  the new file: `+TEXT` for a line of text, or `START COUNT` for a run of the current lines
# From `find_compose`:
#   compose  the command that runs Compose on the project
declare -g file pieces compose

# Prints a short checksum of standard input.
checksum() {
  sha256sum | cut -c 1-16
}

# Prints the new file from the lines that the machine has, so that no secret is part of the step.
render() {
  local piece lines start count
  mapfile -t lines < <(outside cat -- "$file")
  for piece in "${pieces[@]}"; do
    if [[ $piece == +* ]]; then
      printf '%s\n' "${piece:1}"
    else
      start=${piece% *}
      count=${piece#* }
      printf '%s\n' "${lines[@]:start:count}"
    fi
  done
}

# Prints the resolved project as JSON. The arguments are a command to run Compose with, if any.
resolve() {
  outside "$@" "${compose[@]}" --profile '*' config --format json
}

# Mounts a copy of standard input over the file $1, and runs the remaining arguments. It runs alone in a new shell.
run_with_file() {
  new=$(mktemp) || return
  trap 'rm -f "$new"' EXIT
  cat > "$new" || return
  mount -n --bind "$new" "$1" || return
  "${@:2}"
}

# Resolves the project with the new file, in a mount namespace where no other process can see it.
preview() {
  local options=-m
  if [ -z "$file" ]; then
    resolve
    return
  fi
  if [ $EUID != 0 ]; then
    options=-mr
  fi
  render | resolve unshare "$options" bash -c "$(declare -f run_with_file); run_with_file \"\$@\"" bash "$file"
}
