# shellcheck shell=bash
# Looks for what writes some files: a configuration tool, a package, a timer or a cron job. It only reads. It prints
# records of three NUL-terminated fields: the type of fact, its subject, and its value.
#
# From Medic:
#   paths  the files
declare -g paths

export LC_ALL=C TZ=UTC
max_jobs=80
max_job_bytes=16384
what='who owns the changed files'

source ../host/scripts/records.sh

# report_if_systemd STATUS PROGRAM reports a failure of one of systemd's programs, unless the host does not run systemd.
report_if_systemd() {
  [ ! -d /run/systemd/system ] || report_failure "$1" "$what" "$2"
}

# Prints the time and module of Ansible's latest call for the path $1, whose real path is $2. The remaining arguments
# select a part of the journal. Ansible logs each call with its arguments, but those do not leave the host.
find_ansible_call() {
  local time module modules='copy|template|file|lineinfile|blockinfile|replace|ini_file|assemble'
  timeout 1 journalctl -q --no-pager -r -a -o short-iso "${@:3}" |
    grep -aF -e "=$1 " -e "=$2 " |
    sed -nE "s/^([0-9][^ ]+) .* ansible-([a-z_]+[.])*($modules)\b.*Invoked with.*/\1 \3/p" |
    if read -r time module; then
      echo "$(date -d "$time" +%s) $module"
    fi
}

# Prints the first of a tool's own records that has the text $1.
find_record() {
  timeout 1 grep -lsaF -- "$@" | head -n 1
}

# Prints the first of the given files that exists.
find_backup() {
  local file
  for file in "$@"; do
    if [ -e "$file" ]; then
      echo "$file"
      return
    fi
  done
}

# Reports the traces that configuration tools left of the path $1, whose real path is $2 and which changed at $3.
inspect_tools() {
  local path=$1 real=$2 changed=$3 found
  found=$(find_ansible_call "$path" "$real" --since "@$((changed - 60))" --until "@$((changed + 2))")
  if [ -z "$found" ]; then
    found=$(find_ansible_call "$path" "$real" -n 20000)
  fi
  emit ansible "$path" "$found"

  found=$(find_record "ile[$real]" /{opt/puppetlabs/puppet/cache,var/cache/puppet,var/lib/puppet}/state/{resources.txt,state.yaml})
  emit Puppet "$path" "$found"

  found=$(find_backup /var/{,lib/}{chef,cinc}/backup"$real".chef-*)
  emit Chef "$path" "$found"

  found=$(find_backup /var/cache/salt/minion/file_backup"$real"_*)
  if [ -z "$found" ]; then
    found=$(find_record "$real" /var/cache/salt/minion/highstate.cache.p)
  fi
  emit Salt "$path" "$found"
}

# Reports the package of the path $1, whose real path is $2, and whether an upgrade keeps changes to the file.
inspect_package() {
  local path=$1 real=$2 package
  # dpkg knows some files of /usr/lib by their path in /lib.
  package=$(timeout 1 dpkg-query -S -- "$real" "${real#/usr}" | grep -v ^diversion | head -n 1 | cut -d: -f1)
  if [ -n "$package" ]; then
    if dpkg-query -W -f '${Conffiles}\n' -- "$package" | grep -qF -- " $real "; then
      emit kept "$path" ''
    fi
  elif package=$(timeout 1 rpm -qf --qf '%{NAME}' -- "$real"); then
    if rpm -qc -- "$package" | grep -qxF -- "$real"; then
      emit kept "$path" ''
    fi
  else
    return 0
  fi
  emit package "$path" "$package"
}

# Reports when the path $1 changed, the comments at its top, and who manages it.
inspect_file() {
  local path=$1 real changed header
  real=$(readlink -f -- "$path") || return
  # A file that was deleted changed with its directory.
  changed=$(stat -Lc %Z -- "$path" || stat -c %Z -- "${path%/*}/") || return
  emit changed "$path" "$changed"
  if [ -f "$path" ]; then
    header=$(head -c 2048 -- "$path" | grep -aE '^[[:space:]]*(#|;|//|/?\*|<!--|--)' | head -n 12)
    emit header "$path" "$header"
  fi
  inspect_tools "$path" "$real" "$changed"
  if [ -f "$path" ]; then
    inspect_package "$path" "$real"
  fi
}

# Prints up to 30 of the absolute paths in the text $1.
list_named_files() {
  grep -aoE '/[A-Za-z0-9_./@+-]+' <<< "$1" | grep -vE '^/(proc|sys|dev)/' | sort -u | head -n 30
}

# Checks whether the text $1 has the name or the directory of one of the paths.
may_name_path() {
  local path
  for path in "${paths[@]}"; do
    if [[ $1 == *"${path##*/}"* || $1 == *"${path%/*}"* ]]; then
      return 0
    fi
  done
  return 1
}

# Reports each file that the job $1 names in its text $2, and that has the same content as one of the paths.
inspect_copies() {
  local file path copy
  for file in $(list_named_files "$2"); do
    for path in "${paths[@]}"; do
      copy=$file
      if [ -d "$file" ]; then
        copy=${file%/}/${path##*/}
      fi
      if [[ -f $copy && ! $copy -ef $path ]] && timeout 1 cmp -s -- "$copy" "$path"; then
        emit copy "$1 $path" "$copy"
      fi
    done
  done
}

# Reports the job $1, whose commands are $2 and whose file is $3, or else its unit's. Fails unless it, or a script that
# it runs, may name one of the paths. It counts the job in the caller's `job_count`.
inspect_job() {
  local text=$2 file
  job_count=$((job_count + 1))
  ((job_count <= max_jobs)) || return
  for file in $(list_named_files "$2"); do
    if [[ -f $file && (-x $file || $file == *.sh || $file == *.py) ]]; then
      text+=$'\n'$(head -c "$max_job_bytes" -- "$file" | grep -I '')
    fi
  done
  may_name_path "$text" || return
  emit job "$1" "$text"
  emit defined "$1" "$(stat -Lc %Y -- "${3:-$(property FragmentPath "$1")}")"
  inspect_copies "$1" "$text"
  return 0
}

# Prints the property $1 of the unit $2. systemd 219 has no option `--value`.
property() {
  timeout 2 systemctl show -p "$1" -- "$2" | cut -d= -f2-
}

# Reports the timer or path unit $1, if its service may write one of the paths.
inspect_timer() {
  local timer=$1 service commands started
  service=$(property Triggers "$timer")
  [ -n "$service" ] || return
  commands=$(timeout 2 systemctl cat -- "$service" | grep -E '^(Exec|Environment=|WorkingDirectory=)')
  inspect_job "$timer" "$commands" || return
  emit installed "$timer" "$(property UnitFileState "$timer")"
  started=$(property ExecMainStartTimestamp "$service")
  if [ -n "$started" ]; then
    emit ran "$timer" "$(date -d "$started" +%s)"
  fi
}

# Looks at the active timers and path units, the lines of each crontab, and cron's folders of scripts.
inspect_jobs() {
  local timer file line number units job_count=0
  units=$(timeout 2 systemctl list-units --type=timer,path --state=active --plain --no-legend) ||
    report_if_systemd $? systemctl
  for timer in $(echo "$units" | cut -d' ' -f1); do
    inspect_timer "$timer"
  done
  for file in /etc/crontab /etc/cron.d/* /var/spool/cron/* /var/spool/cron/crontabs/*; do
    [ -f "$file" ] || continue
    while IFS=: read -r number line; do
      inspect_job "$file:$number" "$line" "$file"
    done < <(grep -anE '^[[:space:]]*[0-9*@]' -- "$file")
  done
  for file in /etc/cron.{hourly,daily,weekly,monthly}/*; do
    if [ -x "$file" ]; then
      inspect_job "$file" "$file" "$file"
    fi
  done
}

# The last record shows that the output is complete.
main() {
  local path field
  # What the other tools find is still true, so the search goes on.
  if needs "$what" timeout grep sed head cut sort stat readlink date cmp; then
    journalctl --version > /dev/null || report_if_systemd $? journalctl
  fi
  # The two searches run side by side. A pipe holds the records of the second until those of the first are printed.
  {
    inspect_jobs
    emit out end ''
  } | {
    for path in "${paths[@]}"; do
      inspect_file "$path" < /dev/null
    done
    while IFS='' read -r -d '' field; do
      printf '%s\0' "$field"
    done
  }
}

# The script itself may arrive on standard input.
main < /dev/null 2> /dev/null
