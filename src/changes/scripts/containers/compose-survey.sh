# shellcheck shell=bash
# Reads a container's Compose project before a plan is made. It changes nothing, and is not a change script: Medic puts
# it after compose-preview.sh, and adds a call of `locate_project` and one of another function.
#
# From Medic:
#   unit  the container's name
#   file, pieces  as in compose-preview.sh
# From `find_compose`: project, service, compose_files
declare -g unit file pieces project service compose_files

set -f -o pipefail

# Prints an error as the last NUL-separated field, and ends the script.
fail() {
  printf '\0%s' "$*"
  exit 1
}

# Finds the project, and stops unless the file to change is one of its files.
locate_project() {
  find_compose "$unit" docker || fail "Compose did not create $unit"
  if [ -n "$file" ]; then
    grep -qFx -- "$file" <(printf '%s\n' "${compose_files[@]}") || fail "the file must be one of ${compose_files[*]}"
    outside test -f "$file" || fail "$file is missing"
  fi
}

# Prints the file as it is now.
print_file() {
  outside cat -- "$file" || fail "$file cannot be read"
}

# Prints how many containers the service has.
count_containers() {
  local label=label=com.docker.compose
  docker ps -aq -f "$label.project=$project" -f "$label.service=$service" -f "$label.oneoff=False" | wc -l
}

# Prints NUL-separated fields: the service, the container, its changed files, and the project before and after.
survey_project() {
  [ "$(count_containers)" = 1 ] || fail "$service has several containers, which Compose would recreate together"
  printf '%s\0' "$service"
  docker inspect --type container "$unit" || fail "$unit cannot be inspected"
  printf '\0'
  docker diff "$unit" || fail "$unit cannot be inspected"
  printf '\0'
  if ! resolve 2> /dev/null; then
    fail "Compose 2 or later must accept the current files, which a rollback needs: run docker compose config"
  fi
  printf '\0'
  if preview 2> /dev/null; then
    return 0
  fi
  # With a variable or an alias, an edit can put a secret where Compose's error would repeat it.
  if [[ ${pieces[*]} == *[*$]* ]]; then
    fail "Compose rejects the result, and its reason may quote a variable's value"
  fi
  fail "Compose rejects the result: $(preview 2>&1 > /dev/null | tail -n 1 | sed 's/".*"/.../')"
}
