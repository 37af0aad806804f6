import { bash } from '../bash.js';
import { VIEW } from './paths.js';

export const MAX_COMPOSE_BYTES = 128 * 1024;

const LABELS = ['project', 'service', 'project.working_dir', 'project.config_files', 'project.environment_file']
  .map((name) => `{{index .Config.Labels "com.docker.compose.${name}"}}`)
  .join('|');

/**
 * `find_compose CONTAINER ENGINE...` sets `compose_files` to the files that define a container, and `compose` to the
 * command that reads them. An image can set the same labels, so only YAML files and env files are accepted.
 * The files may refer to `PWD`. It is set with `cd`, because an assignment to it would be masked as a password.
 */
export const COMPOSE_FUNCTIONS = bash`
outside() { if [ -e ${VIEW.outside} ]; then ${VIEW.outside} "$@"; else "$@"; fi; }
find_compose() {
  local root configs envs one found IFS=$',\n'
  IFS='|' read -r project service root configs envs < <(timeout 5 "#{@:2}" inspect --type container --format '${LABELS}' "$1")
  [[ $service == [[:alnum:]_]* && $root == /* && -n $configs ]] || return
  compose=(bash -c 'cd "$0" && exec "$@"' "$root" "#{@:2}" compose --project-name "$project" --project-directory "$root"); compose_files=()
  for one in $configs; do
    [[ $one == /* ]] || one=$root/$one
    [[ $one == *.yml || $one == *.yaml ]] || return
    compose+=(--file "$one"); compose_files+=("$one")
  done
  for one in $envs; do compose+=(--env-file "$one"); done
  found=$(outside grep -ohE '[[:alnum:]_./-]*\.env\b[[:alnum:]_.-]*' -- "#{compose_files[@]}" 2> /dev/null | sort -u | head -n 12)
  for one in #{envs:-.env} $found; do
    [[ $one == /* ]] || one=$root/#{one#./}
    [[ #{one##*/} != *.env* ]] || compose_files+=("$one")
  done
}
`;
