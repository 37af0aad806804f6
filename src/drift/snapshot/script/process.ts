import { COMPOSE_FUNCTIONS, MAX_COMPOSE_BYTES } from '../../../host/container/compose.js';
import { bash } from './bash.js';

/** Unit properties that stay the same from one run to the next. */
export const STABLE_UNIT_PROPERTIES = `LoadState UnitFileState Type User Group SupplementaryGroups DynamicUser UMask
  WorkingDirectory RootDirectory ExecStart ExecStartPre Environment Restart RestartUSec TimeoutStartUSec RuntimeMaxUSec
  WatchdogUSec LimitNOFILE LimitNOFILESoft LimitNPROC LimitFSIZE LimitAS LimitDATA LimitSTACK LimitMEMLOCK LimitCPU
  MemoryMax MemoryHigh MemoryLimit MemorySwapMax CPUQuotaPerSecUSec CPUAffinity AllowedCPUs TasksMax Nice Slice
  IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax OOMScoreAdjust ProtectSystem ProtectHome
  ReadOnlyPaths ReadWritePaths InaccessiblePaths PrivateTmp PrivateNetwork PrivateDevices NoNewPrivileges
  IPAddressDeny IPAddressAllow RestrictAddressFamilies AmbientCapabilities Requires FreezerState`.split(/\s+/);

const STATUS_PROPERTIES =
  `ActiveState SubState StateChangeTimestamp Result MainPID NRestarts ExecMainCode ExecMainStatus
  ExecMainStartTimestamp FragmentPath DropInPaths EnvironmentFiles StateDirectory RuntimeDirectory`.split(/\s+/);

const PEER_FORMAT =
  '{{.State.Pid}} [{{json .Name}},{{json .State.Status}},{{.State.ExitCode}},{{json .State.StartedAt}},{{json .Config.ExposedPorts}},{{json .NetworkSettings.Networks}}]';
const MAX_PEERS = 50;

const CONTAINER_FORMAT = `{"state":{{json .State}},"restarts":{{json .RestartCount}},"mounts":{{json .Mounts}},"image":{{json .Image}},"command":{{json .Config.Cmd}},"entrypoint":{{json .Config.Entrypoint}},"user":{{json .Config.User}},"host":{{json .HostConfig}},"created":{{json .Created}},"config":{{json .Config}},"networks":{{json .NetworkSettings.Networks}}}`;

export const PROCESS_FUNCTIONS = bash`
inspect_systemd() {
  local line lines value base directory file unit=$name.service
  local bases=(/etc/systemd/system /run/systemd/system /etc/systemd/system.control /run/systemd/system.control)
  [ -z "$user_flag" ] || bases=("$HOME/.config/systemd/user" "$XDG_RUNTIME_DIR/systemd/user")
  capture unit systemctl $user_flag show -p ${[...STABLE_UNIT_PROPERTIES, ...STATUS_PROPERTIES].join(',')} -- "$unit" || return
  split_lines "$text"
  for line in "\${lines[@]}"; do
    value=\${line#*=}
    case $line in
      MainPID=*) pid=$value ;;
      User=?*) unit_user=$value ;;
      WorkingDirectory=*/*) cwd=/\${value#*/} ;;
      FragmentPath=?*) add_start_file "$value" ;;
      DropInPaths=*) for file in $value; do add_start_file "$file"; done ;;
      EnvironmentFiles=?*) add_start_file "\${value% (*}" ;;
      StateDirectory=?*) [ -n "$user_flag" ] || for file in $value; do add_data_dir "/var/lib/$file"; done ;;
      ExecStart*) commands+=$value$'\n' ;;
    esac
  done
  # systemd reports only the drop-ins that it has loaded, but the next reload applies all of them.
  for base in "\${bases[@]}"; do
    for directory in "$base/$unit.d" "$base/\${name%%@*}@.service.d" "$base/\${name%-*}-.service.d" "$base/service.d"; do
      if [ -d "$directory" ]; then add_matches "$directory" '*.conf'
      elif [ -x "$base" ] || [ ! -e "$base" ]; then emit listing "$directory" all; fi
    done
  done
  add_start_file "\${bases[0]}/$unit"
  # The manager's defaults and the dynamic linker's preload list apply to every unit.
  add_start_file /etc/ld.so.preload
  [ -z "$user_flag" ] || return
  add_start_file /etc/systemd/system.conf
  if [ -d /etc/systemd/system.conf.d ]; then add_matches /etc/systemd/system.conf.d '*.conf'
  else emit listing /etc/systemd/system.conf.d all; fi
}

${COMPOSE_FUNCTIONS}
read_compose() {
  local project service compose compose_files file content
  find_compose "$name" "\${engine[@]}" || return
  for file in "\${compose_files[@]}"; do
    if ! outside test -f "$file"; then ! outside test -x "\${file%/*}" || emit compose-missing "$file" ''
    elif content=$(outside head -c ${MAX_COMPOSE_BYTES} -- "$file" && echo .) && [ \${#content} -le ${MAX_COMPOSE_BYTES} ]; then emit compose "$file" "\${content%.}"
    else emit skip "$file" 'it is unreadable or larger than 128 KiB'; fi
  done
}

read_peers() {
  local filters ids other json
  filters=$(timeout 3 "\${engine[@]}" inspect --type container --format '{{range $name, $_ := .NetworkSettings.Networks}} -f network={{$name}}{{end}}' "$name")
  [ -n "$filters" ] && ids=$(timeout 3 "\${engine[@]}" ps --all --quiet --last ${MAX_PEERS} $filters) || return
  while read -r other json; do
    [[ $json == "[\"/$name\","* || $json == "[\"$name\","* ]] ||
      emit peer "$json" "$(sed -nE 's/^ *[0-9]+: [0-9A-F]+:(....) [0:]+ 0A .*/\1/p' /proc/$other/net/tcp{,6} | head -n 20)"
  done < <(timeout 3 "\${engine[@]}" inspect --type container --format '${PEER_FORMAT}' $ids)
}

inspect_container() {
  local source
  [ $EUID = 0 ] || [ -z "$use_sudo" ] || engine=(sudo -n "\${engine[@]}")
  capture container "\${engine[@]}" inspect --type container --format '${CONTAINER_FORMAT}' "$name" || return
  [[ $text =~ \"Pid\":([0-9]+) ]] && pid=\${BASH_REMATCH[1]}
  [[ -z $reads_errors || $engine != docker || $text == *'"restarts":0,'* ]] || emit out exits "$(timeout 3 docker events --since 2m --until 0s -f "container=$name" -f event=oom -f event=die --format '{{.Action}} {{.Actor.Attributes.name}}' | grep -Fx -e "oom $name" -e "die $name" | tail -n 2)"
  [[ $text != *com.docker.compose.service* ]] || ! is_wanted file || read_compose
  [ -z "$reads_errors" ] || read_peers
  [ -z "$inside" ] || { inspect_from_inside; return; }
  while IFS= read -r source; do
    if [ -f "\${source#* }" ]; then consider "\${source#* }"
    elif [[ \${source#* }/ =~ ^(/|/usr|/s?bin|/lib(64)?|/run|/tmp)/ && \${source#* } != /tmp/?* ]]; then add_role named "\${source#* }"
    elif [ "\${source%% *}" = true ]; then add_data_dir "\${source#* }"
    else add_matches "\${source#* }" '*'; fi
  done < <(timeout 3 "\${engine[@]}" inspect --type container --format '{{range .Mounts}}{{.RW}} {{println .Source}}{{end}}' "$name" | head -n 16)
}

inspect_lab() {
  capture lab labctl inspect "$name" && [[ $text =~ \"pid\":\ ([0-9]+) ]] && pid=\${BASH_REMATCH[1]}
}

inspect_unknown() {
  local pattern=":$port [^"$'\n'"]*pid=([0-9]+)"
  [ -n "$port" ] && [[ $sockets =~ $pattern ]] && pid=\${BASH_REMATCH[1]}
}

inspect_process() {
  local word previous= file
  [ "\${pid:-0}" != 0 ] && [ -d /proc/$pid ] || return
  emit out pid "$pid"
  emit out process-stat "$(< /proc/$pid/stat)"
  emit out limits "$(< /proc/$pid/limits)"
  # The paths of a container's process are not paths on the host.
  [ $runner != container ] || [ -n "$inside" ] || return
  word=$(ps -o user:64= -p $pid || stat -c %U /proc/$pid) && process_user=\${word// /}
  if word=$(readlink /proc/$pid/cwd); then
    cwd=\${word% (deleted)}
    word=$(readlink /proc/$pid/exe) && add_start_file "\${word% (deleted)}"
    for file in 1 2; do [ -f /proc/$pid/fd/$file ] && word=$(readlink /proc/$pid/fd/$file) && [ -f "$word" ] && add_log "$word"; done
    while IFS= read -r -d '' file; do open_files+=("$file"); [ \${#open_files[@]} -lt 40 ] || break
    done < <(timeout 1 find /proc/$pid/fd -lname '/*' ! -lname '* (deleted)' ! -lname '/dev/*' ! -lname '/proc/*' \
      -printf '%l\0' | grep -zvE '[0-9]{3}[^/]*$')
    # A lock file is needed at every start, even if its name has a number.
    while IFS= read -r word; do
      word=$(readlink "/proc/$pid/fd/\${word##*/}") && [ -f "$word" ] && add_role named "$word"
    done < <(timeout 1 grep -rls '^lock:' /proc/$pid/fdinfo | head -n 20)
    # The loader opens a library by its major version, and that name survives a package upgrade.
    while IFS= read -r word; do [ ! -f "$word" ] || add_role named "$word"
    done < <(timeout 1 grep -aoE '/[^ ]+/lib[^/ ]+[.]so[.][0-9]+' /proc/$pid/maps | sort -u | head -n 20)
  else
    emit skip 'open files' denied
  fi
  while IFS= read -r -d '' word; do
    [[ $word == -*=* ]] && previous=\${word%%=*} word=\${word#*=}
    [[ $word == -* ]] || add_named "$previous " "$word" "$cwd"
    previous=$word
  done < <(timeout 1 head -c 8192 /proc/$pid/cmdline)
}

read_accounts() {
  local account
  emit out user "\${process_user:-$unit_user}"
  for account in "$known_user" "\${process_user:-$unit_user}"; do
    [ -n "$account" ] || continue
    text=$(timeout 2 id -- "$account")
    [ $? -gt 1 ] || emit account "$account" "$text"
  done
}

read_manager_log() {
  case $runner in
    systemd)
      if [ $EUID = 0 ] || [ -n "$user_flag" ] || [[ " $(id -Gn) " =~ \ (systemd-journal|adm|wheel)\  ]]; then
        capture journal journalctl $user_flag -q --no-pager -a -o short-iso -n 150 -u "$name.service"
      else emit skip journal denied; fi ;;
    container) emit out 'container log' "$(timeout 3 "\${engine[@]}" logs --timestamps --tail 150 "$name" 2>&1 | tail -c 65536)" ;;
  esac
}
`;
