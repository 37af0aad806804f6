import { bash } from './bash.js';

const MAX_TEXT_BYTES = 131_072;
const MAX_TOTAL_TEXT_BYTES = 524_288;
/** A larger program is identified by its size and its first and last MiB. */
const MAX_CHECKSUM_BYTES = 8 * 1_048_576;
export const LOG_TAIL_BYTES = 49_152;
const MAX_OUTLIERS = 200;
const MAX_DATA_GROUPS = 200;

/** Bash functions that read files and their metadata. Only regular files are opened. */
export const FILE_FUNCTIONS = bash`
stat_format='%f %U:%G %i %s %W %Y %Z'

# Sets $real. Most paths have no link, and testing for one needs no new process.
resolve_links() {
  local part=$1
  while [[ $part == /* && ! -L $part && $part != */.. ]]; do part=\${part%/*}; done
  if [ -z "$part" ]; then real=$1; else real=$(readlink -f -- "$1"); fi
}

# Sets $real, and succeeds for a regular file that may leave the host. Medic applies its full list of secret paths later.
may_read() {
  [ -f "$1" ] && resolve_links "$1" || return
  emit real "$1" "$real"
  case $real in
    /proc/* | /sys/* | /dev/*) return 1 ;;
    /etc/*shadow* | /etc/sudoers* | /etc/ssl/private/* | /run/secrets/* | /run/credentials/* | */.ssh/* | */.env | *.key | *_key | *key.pem)
      emit secret "$1" ''; return 1 ;;
  esac
  [ -r "$1" ] || { emit denied "$1" ''; return 1; }
}

# Sets $text without a new process, if the file is short text. This has no timeout of its own, so it is not used
# on a failing node, or outside the system's own folders, where a file system is more likely to hang. A read error looks
# like the end of the file, so the last line must be complete.
read_directly() {
  [[ -z $reads_errors && $real =~ ^/(etc|usr)/ ]] || return
  ! IFS= read -r -d '' -n ${MAX_TEXT_BYTES} text < "$1" && [[ \${text: -1} == $'\n' ]] && text+=.
}

read_file() {
  local size text
  may_read "$1" || return
  if read_directly "$1"; then size=$((\${#text} - 1)); else text= size=$(stat -Lc %s -- "$1") || return; fi
  [ ! -x "$1" ] || has_role[program$1]=1
  [ $size -gt ${MAX_TEXT_BYTES} ] || [ -n "$text" ] || text=$(timeout 2 head -c ${MAX_TEXT_BYTES} -- "$1" && echo .) ||
    { unread "$1" 'the file could not be read'; return; }
  # Bash drops NUL bytes, so a text of the expected length had none.
  if [ $size -gt ${MAX_TEXT_BYTES} ] || { [ \${#text} != $((size + 1)) ] && timeout 1 grep -qaP '\x00' -- "$1"; }; then
    if [ $size -le ${MAX_CHECKSUM_BYTES} ]; then text=$(timeout 2 cksum -- "$1")
    else text=$(set -o pipefail; { timeout 2 head -c 1M -- "$1" && timeout 2 tail -c 1M -- "$1"; } | cksum); fi &&
      emit program "$1" "$size bytes, checksum \${text%% *}" || unread "$1" 'the file could not be read'
    return
  fi
  [ $((text_bytes += size)) -le ${MAX_TOTAL_TEXT_BYTES} ] || { emit skip "$1" 'the snapshot reached its size limit for file contents'; return; }
  if [[ $text == *'PRIVATE KEY-----'* ]]; then
    emit secret "$1" ''
    emit certificate "$1" "$(printf %s "$text" | sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p')"
  elif [[ $text == *'-----BEGIN CERTIFICATE-----'* ]]; then emit certificate "$1" "$text"
  else
    emit text "$1" "\${text%.}"
    [ -n "$2" ] || scan "$text" "\${1%/*}"
  fi
}

read_logs() {
  local file
  for file in "\${logs[@]}"; do
    may_read "$file" || continue
    text=$(set -o pipefail; timeout 2 tail -c ${LOG_TAIL_BYTES} -- "$file" | tr '\0' ' ' && echo .) ||
      { unread "$file" 'the log could not be read'; continue; }
    emit tail "$file" "$text"
    # The next start can log enough to push the last fatal line out of the tail.
    [ \${#text} -lt ${LOG_TAIL_BYTES} ] || emit fatal "$file" \
      "$(timeout 1 tail -c 4M -- "$file" | head -c -${LOG_TAIL_BYTES} | grep -awE 'FATAL|PANIC' | tail -n 1 | head -c 4000 | tr '\0' ' ')"
  done
}

find_outliers() {
  local directory file count owner=() account=\${known_user:-\${process_user:-$unit_user}}
  [ -z "$account" ] || [ "$account" = root ] || ! id -- "$account" > /dev/null || owner=(! -user "$account" -o)
  for directory in "\${data_dirs[@]}"; do
    [ -d "$directory" ] && [ -r "$directory" ] || continue
    count=0
    while IFS= read -r -d '' file; do
      [[ $file != *late ]] || [ -e "$file" ] || { emit skip "owners and modes in $directory" 'the directory is too large'; break; }
      [ $((count += 1)) -le ${MAX_OUTLIERS} ] || break
      emit outlier "$file" ''; outliers+=("$file")
    done < <(timeout 1 find -H "$directory" -mindepth 1 -maxdepth 4 -xdev ! -type l \
      \( "\${owner[@]}" -type f ! -perm -600 -o -type d ! -perm -700 \) -print0; [ $? != 124 ] || printf 'late\0')
    while IFS= read -r file; do emit outlier "\${file#* }" ''; outliers+=("\${file#* }")
    done < <(timeout 1 find -H "$directory" -mindepth 1 -maxdepth 4 -xdev \( -type f -o -type d \) ! -path $'*\n*' |
      head -n 2000 | timeout 1 xargs -r -d '\n' lsattr -d | grep -aE '^[^ ]*[ia][^ ]* /' | head -n 20)
  done
}

# Groups data files by name, ignoring numbers. The final "/" shows that the search was complete.
list_data_files() {
  local directory
  for directory in "\${data_dirs[@]}"; do
    [ -d "$directory" ] || continue
    text=$({ timeout 1 find -H "$directory" -maxdepth 4 -xdev -ignore_readdir_race -name lost+found -prune -o -type f ! -path $'*\n*' \
      \( -empty -printf 'empty /%P\n' -o -printf 'present /%P\n' \) && echo /; } |
      sed -E 's/[0-9][0-9a-fA-F]{7,}|[0-9]+/*/g' | sort -ru | head -n ${MAX_DATA_GROUPS + 1})
    if [[ $text == */ ]]; then emit data-files "$directory" "\${text%/}"
    elif [ -r "$directory" ]; then emit skip 'lost data files' 'a data directory is too large or not fully readable'; fi
  done
}

read_stats() { stat --printf "stat\\0%n\\0$stat_format\\0" -- "$@"; }

read_metadata() {
  local file parent present=() plain=() links=()
  while IFS= read -r -d '' file; do add_path "$file"; done < <(timeout 2 realpath -ezq -- "\${paths[@]}")
  for file in "\${paths[@]}" "\${outliers[@]}"; do
    if [ -L "$file" ]; then present+=("$file"); links+=("$file")
    elif [ -e "$file" ]; then
      present+=("$file")
      [[ $file != *$'\n'* ]] && { [ -f "$file" ] || [ -d "$file" ]; } && plain+=("$file")
    else
      parent=\${file%/*}
      while [ -n "$parent" ] && [ ! -e "$parent" ] && [ ! -L "$parent" ]; do parent=\${parent%/*}; done
      if [ -d "$parent/" ] && [ ! -x "$parent/" ]; then emit denied "$parent" ''
      elif [ -L "$parent" ] && [ ! -e "$parent" ] && [ $EUID != 0 ]; then emit denied "$parent" ''
      else emit missing "$file" ''; fi
    fi
  done
  [ \${#links[@]} = 0 ] || find "\${links[@]}" -maxdepth 0 -printf 'link\0%p\0%l\0' ||
    for file in "\${links[@]}"; do emit link "$file" "$(readlink -- "$file")"; done
  read_stats "\${present[@]}"
  if type -P lsattr > /dev/null; then emit out attributes "$(timeout 2 lsattr -d -- "\${plain[@]}")"
  else emit skip attributes 'lsattr is not installed'; fi
}

is_replaced_program() { [ -n "\${has_role[program$1]}" ] && [ "$(stat -c %i -- "$1")" != "$2" ]; }

# Searches near each missing path or replaced program for the inode that it had.
find_moved() {
  local at file near found count=0
  for at in "\${!known_paths[@]}"; do
    file=\${known_paths[at]}; near=\${file%/*}
    [ -n "\${known_inodes[at]}" ] && [ -d "$near/" ] || continue
    { [ ! -e "$file" ] || is_replaced_program "$file" "\${known_inodes[at]}"; } && [ $((count += 1)) -le 4 ] || continue
    for near in "$near" "\${near%/*}" /tmp /var/tmp; do
      [[ $near/ == "$scope"/* ]] || continue
      IFS= read -r -d '' found < <(timeout 1 find -H "$near/" -maxdepth 2 -xdev -inum "\${known_inodes[at]}" -print0 -quit
        [ $? != 124 ] || printf 'late\0') || continue
      [ "$found" != late ] || { emit skip "whether $file was moved" 'the search took too long'; break; }
      emit moved "$file" "$found"
      stat --printf "moved-stat\\0%n\\0$stat_format\\0" -- "$found"
      break
    done
  done
}

read_space() {
  local directory
  for directory in "\${data_dirs[@]}" "\${logs[@]%/*}"; do
    [ -d "$directory" ] && [ -z "\${has_role[space$directory]}" ] || continue
    has_role[space$directory]=1
    set -- $(timeout 2 stat -fc '%a %b %S %d %c' -- "$directory")
    resolve_links "$directory" && emit space "$real" "$*"
    [ -n "$reads_errors" ] && [ $# = 5 ] && (($1 < $2 / 50 || ($5 > 0 && $4 < 16))) && find_space_user "$directory" "$@"
  done
}

find_locks() {
  local holder device inode file tests=() locks=() lock lock_files=()
  [ \${#data_dirs[@]} -gt 0 ] && [ -r /proc/locks ] || return
  for file in "\${paths[@]}"; do [[ \${file,,} == *[^a-z]lock* && -f $file ]] && ! is_in_data_dir "$file" && lock_files+=("$file"); done
  while read -r _ lock _ _ holder inode _; do
    [[ $lock != '->' && $inode =~ ^[0-9a-f]+:[0-9a-f]+:[0-9]+$ ]] || continue
    locks+=("$holder $inode"); tests+=(-o -inum "\${inode##*:}")
  done < <(head -n 200 /proc/locks)
  [ \${#locks[@]} = 0 ] || while IFS=' ' read -r -d '' device inode file; do
    [ "$device" != late ] || { emit skip 'file locks' 'the search took too long'; return; }
    printf -v device '%02x:%02x' $((device >> 8 & 4095)) $((device & 255 | device >> 12 & 1048320))
    for lock in "\${locks[@]}"; do
      holder=\${lock% *}
      [ "\${lock##*:}" = $inode ] || continue
      # An overlay file system reports a different device to stat and in /proc/locks.
      [ "\${lock#* }" = $device:$inode ] || [ -n "$(timeout 1 find -L /proc/$holder/fd -maxdepth 1 -samefile "$file" -print -quit)" ] || continue
      emit lock "$file" "$holder"; describe_holder "$holder"
    done
  done < <(timeout 1 find -H "\${data_dirs[@]}" "\${lock_files[@]}" -maxdepth 3 -xdev \( -false "\${tests[@]}" \) -printf '%D %i %p\0'
    [ $? != 124 ] || printf 'late\0')
  for file in "\${data_dirs[@]}"; do [ -r "$file" ] || [ $EUID = 0 ] || return; done
  emit out locks ''
}
`;
