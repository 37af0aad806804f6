# shellcheck shell=bash
# Functions that find the Compose project of a container. Their text is part of the approved steps that recreate one.

# Runs a command on the machine, even from inside the view of a container.
outside() {
  if [ -e /.medic/outside ]; then
    /.medic/outside "$@"
  else
    "$@"
  fi
}

# find_compose CONTAINER ENGINE...
#
# Sets $project and $service, $compose_files to the files that define the container, and $compose to the command that
# reads them. An image can set the same labels, so only YAML files and env files are accepted.
find_compose() {
  local format root configs envs file mentioned IFS=$',\n'
  printf -v format '{{index .Config.Labels "com.docker.compose.%s"}}|' \
    project service project.working_dir project.config_files project.environment_file
  IFS='|' read -r project service root configs envs \
    < <(timeout 5 "${@:2}" inspect --type container --format "${format%|}" "$1")
  [[ $service == [[:alnum:]_]* && $root == /* && -n $configs ]] || return

  # The files may refer to PWD. It is set with `cd`, because an assignment to it would be masked as a password.
  # shellcheck disable=SC2016 # The inner shell expands them.
  compose=(bash -c 'cd "$0" && exec "$@"' "$root" "${@:2}" compose --project-name "$project" --project-directory "$root")
  compose_files=()
  for file in $configs; do
    if [[ $file != /* ]]; then
      file=$root/$file
    fi
    [[ $file == *.yml || $file == *.yaml ]] || return
    compose+=(--file "$file")
    compose_files+=("$file")
  done
  for file in $envs; do
    compose+=(--env-file "$file")
  done

  mentioned=$(outside grep -ohE '[[:alnum:]_./-]*\.env\b[[:alnum:]_.-]*' -- "${compose_files[@]}" 2> /dev/null |
    sort -u | head -n 12)
  for file in ${envs:-.env} $mentioned; do
    if [[ $file != /* ]]; then
      file=$root/${file#./}
    fi
    if [[ ${file##*/} == *.env* ]]; then
      compose_files+=("$file")
    fi
  done
}
