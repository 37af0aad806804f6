import { NOT_SHOWN_PATTERN, VIEW } from '../../../host/container/paths.js';
import { bash } from './bash.js';

/** Prints the working directory, the volumes, and the command line. */
const START_FORMAT =
  '{{println "cwd" .Config.WorkingDir}}{{range .Mounts}}{{println .Type .Destination}}{{end}}{{println "word" .Path}}{{range .Args}}{{println "word" .}}{{end}}';

/**
 * Bash functions for taking a snapshot of a host that is a container. Medic reads the container's files through bind
 * mounts, which hide the original mount options, so only the mount points are recorded accurately. File owners are
 * reported as numeric IDs, because many images have no account names.
 */
export const CONTAINER_FUNCTIONS = bash`
is_shown() {
  local directory
  case $1 in ${NOT_SHOWN_PATTERN}) return 1 ;; esac
  # The engine removes the container's own entry when it stops.
  [ "$1" != /etc/hosts ] || [ -e ${VIEW.pidFile} ] || return
  for directory in "\${shown[@]}"; do [[ $1/ == "\${directory%/}"/* ]] && return; done
  return 1
}

read_container_host() {
  mapfile -t shown < ${VIEW.shownFile}
  emit out mount "$(printf 'container %s volume rw\n' / "\${shown[@]// /\\040}")"
  stat_format=\${stat_format/'%U:%G'/%u:%g}
  is_shown /etc || emit skip "the files in the container's image" 'the container engine does not expose them'
  [ -e ${VIEW.pidFile} ] || { emit skip network 'the container is not running'; return; }
  [ "$part" = node ] || { read_container_network; read_sysctls; }
  [ "$part" = network ] || read_listeners
}

# The engine assigns the address, and may give it to another container after a restart. It must never be restored.
read_container_network() {
  capture route ip -o route show table all && emit out route "$(sed -E 's/ src [0-9a-f.:]+//' <<< "$text")"
  read_traffic_rules
}

inspect_from_inside() {
  local kind value previous=
  while read -r kind value; do
    case $kind in
      cwd) cwd=$value ;;
      volume) add_data_dir "$value" ;;
      bind) if [ -f "$value" ]; then consider "$value"; else add_role named "$value"; fi ;;
      word)
        commands+=" $value"
        [[ $value == -*=* ]] && previous=\${value%%=*} value=\${value#*=}
        [[ $value == -* || $value == *' '* ]] || add_named "$previous " "$value" "\${cwd:-/}"
        previous=$value ;;
    esac
  done < <(timeout 3 "\${engine[@]}" inspect --type container --format '${START_FORMAT}' "$name")
}
`;
