import { bash } from '../drift/snapshot/script/bash.js';
import { READ_AS_ROOT } from '../host/own-traces.js';
import { quote } from '../util/quote.js';

export const OWNER_TIMEOUT_MS = 6_000;
const MAX_JOBS = 80;
const MAX_JOB_BYTES = 16_384;

/** Builds the read-only command that looks for what writes some files. It prints the records that `Records` reads. */
export function buildOwnerCommand(paths: readonly string[], sudo: boolean): string {
  const script = `paths=(${paths.map(quote).join(' ')})\n${FUNCTIONS}\nmain < /dev/null 2> /dev/null`;
  // Standard input keeps the script out of sudo's log.
  const asRoot = `printf %s "$script" | ${READ_AS_ROOT}`;
  return sudo
    ? `script=${quote(script)}\nif sudo -n -l bash > /dev/null 2>&1; then ${asRoot}; else eval "$script"; fi`
    : script;
}

const FUNCTIONS = bash`
export LC_ALL=C TZ=UTC
emit() { printf '%s\0%s\0%s\0' "$1" "$2" "$3"; }

# Ansible logs each module call with its arguments. Only the time and the module leave the host.
find_ansible_call() {
  timeout 1 journalctl -q --no-pager -r -a -o short-iso "$@" | grep -aF -e "=$path " -e "=$real " |
    sed -nE 's/^([0-9][^ ]+) .* ansible-([a-z_]+[.])*(copy|template|file|lineinfile|blockinfile|replace|ini_file|assemble)\b.*Invoked with.*/\1 \3/p' |
    { read -r time module && echo "$(date -d "$time" +%s) $module"; }
}

# Prints the first of a tool's own records that has the text $1.
find_record() { timeout 1 grep -lsaF -- "$@" | head -n 1; }
find_backup() { local file; for file; do [ ! -e "$file" ] || { echo "$file"; return; }; done; }

inspect_file() {
  local real changed package
  real=$(readlink -f -- "$path") && changed=$(stat -Lc %Z -- "$path" || stat -c %Z -- "\${path%/*}/") || return
  emit changed "$path" "$changed"
  [ ! -f "$path" ] || emit header "$path" "$(head -c 2048 -- "$path" | grep -aE '^[[:space:]]*(#|;|//|/?\*|<!--|--)' | head -n 12)"
  emit ansible "$path" "$(find_ansible_call --since "@$((changed - 60))" --until "@$((changed + 2))" | grep . || find_ansible_call -n 20000)"
  emit Puppet "$path" "$(find_record "ile[$real]" /{opt/puppetlabs/puppet/cache,var/cache/puppet,var/lib/puppet}/state/{resources.txt,state.yaml})"
  emit Chef "$path" "$(find_backup /var/{,lib/}{chef,cinc}/backup"$real".chef-*)"
  emit Salt "$path" "$(find_backup /var/cache/salt/minion/file_backup"$real"_* | grep . || find_record "$real" /var/cache/salt/minion/highstate.cache.p)"
  [ -f "$path" ] || return
  # dpkg knows some files of /usr/lib by their path in /lib.
  if package=$(timeout 1 dpkg-query -S -- "$real" "\${real#/usr}" | grep -v ^diversion | head -n 1 | cut -d: -f1 | grep .); then
    dpkg-query -W -f '\${Conffiles}\n' -- "$package" | grep -qF -- " $real " && emit kept "$path" ''
  elif package=$(timeout 1 rpm -qf --qf '%{NAME}' -- "$real"); then
    rpm -qc -- "$package" | grep -qxF -- "$real" && emit kept "$path" ''
  else return; fi
  emit package "$path" "$package"
}

list_named_files() { grep -aoE '/[A-Za-z0-9_./@+-]+' <<< "$1" | grep -vE '^/(proc|sys|dev)/' | sort -u | head -n 30; }

# Reports the job $1, whose commands are $2 and whose file is $3, if it or a script that it runs may name one of the paths.
inspect_job() {
  local text=$2 file path
  ((++jobs <= ${MAX_JOBS})) || return
  for file in $(list_named_files "$2"); do
    [[ -f $file && ( -x $file || $file == *.sh || $file == *.py ) ]] && text+=$'\n'$(head -c ${MAX_JOB_BYTES} -- "$file" | grep -I '')
  done
  for path in "\${paths[@]}" ''; do [[ -n $path && ( $text == *"\${path##*/}"* || $text == *"\${path%/*}"* ) ]] && break; done
  [ -n "$path" ] || return
  emit job "$1" "$text"
  emit defined "$1" "$(stat -Lc %Y -- "$3")"
  for file in $(list_named_files "$text"); do
    for path in "\${paths[@]}"; do
      if [ -d "$file" ]; then copy=\${file%/}/\${path##*/}; else copy=$file; fi
      [[ -f $copy && ! $copy -ef $path ]] && timeout 1 cmp -s -- "$copy" "$path" && emit copy "$1 $path" "$copy"
    done
  done
  return 0
}

property() { timeout 2 systemctl show -p "$1" -- "$2" | cut -d= -f2-; }

inspect_jobs() {
  local timer service file line number started copy jobs=0
  for timer in $(timeout 2 systemctl list-units --type=timer,path --state=active --plain --no-legend | cut -d' ' -f1); do
    service=$(property Triggers "$timer") && [ -n "$service" ] || continue
    inspect_job "$timer" "$(timeout 2 systemctl cat -- "$service" | grep -E '^(Exec|Environment=|WorkingDirectory=)')" "$(property FragmentPath "$timer")" || continue
    emit installed "$timer" "$(property UnitFileState "$timer")"
    started=$(property ExecMainStartTimestamp "$service")
    [ -z "$started" ] || emit ran "$timer" "$(date -d "$started" +%s)"
  done
  for file in /etc/crontab /etc/cron.d/* /var/spool/cron/* /var/spool/cron/crontabs/*; do
    [ -f "$file" ] || continue
    while IFS=: read -r number line; do inspect_job "$file:$number" "$line" "$file"; done < <(grep -anE '^[[:space:]]*[0-9*@]' -- "$file")
  done
  for file in /etc/cron.{hourly,daily,weekly,monthly}/*; do [ ! -x "$file" ] || inspect_job "$file" "$file" "$file"; done
}

main() {
  for path in "\${paths[@]}"; do inspect_file; done
  inspect_jobs
  emit out end ''
}`;
