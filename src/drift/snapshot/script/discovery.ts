import { CHURNING_NAME } from '../snapshot.js';
import { bash } from './bash.js';

export const MAX_PATHS = 800;
const MAX_START_FILES = 40;
const MAX_LISTED_ENTRIES = 100;

export const DISCOVERY_FUNCTIONS = bash`
churning='${CHURNING_NAME.source}'
path_pattern='(^|[][:space:]"'\''=:,;(<>[])[-@+!]?([A-Za-z0-9_.@+*-]*/[A-Za-z0-9_./@+*-]*)'
data_key='(^|[^A-Za-z_-]|--)(data[-_.]?(dir|directory|path)|dir|db[-_]?path|wal[-_]dir)["'\''[:space:]=:]*$'
log_key='(>|append:|file:|log[-_]?file|error_log)["'\''[:space:]=]*$'
input_key='(^|[[:space:];])(source|[.]|(mapfile|readarray) [^<]*<)[[:space:]"'\'']+$'
cd_key='(^|[[:space:];])cd[[:space:]"'\'']+$'

# Adds a path and its ancestors, and leaves the normalised path in $path.
add_path() {
  path=$1
  [[ $path == /* && \${#path} -le 1024 ]] || return
  [[ $path != /*[^/]/ ]] || path=\${path%/}
  [[ $path/ != *//* && $path/ != */./* && $path/ != */../* ]] || path=$(realpath -ms -- "$path") || return
  case $path/ in /proc/* | /sys/* | /dev/*) return 1 ;; "$scope"/*) ;; *) return 1 ;; esac
  [ -z "$inside" ] || is_shown "$path" || return
  local next=$path
  while [ -n "$next" ] && [ -z "\${is_added[$next]}" ] && [[ $next/ == "$scope"/* ]]; do
    [ \${#paths[@]} -lt ${MAX_PATHS} ] || { too_many=1; return 1; }
    is_added[$next]=1; paths+=("$next"); next=\${next%/*}
  done
}

# Succeeds the first time that a path is given a role.
add_role() {
  add_path "$2" && [ -z "\${has_role[$1$path]}" ] || return
  has_role[$1$path]=1
  emit "$1" "$path" ''
}

add_start_file() {
  [ \${#start_files[@]} -lt ${MAX_START_FILES} ] || { too_many=1; return; }
  add_role start "$1" && start_files+=("$path")
}
add_data_dir() { [ "$1" != / ] && [ \${#data_dirs[@]} -lt 8 ] && add_role data "$1" && data_dirs+=("$path"); }
add_log() { [ \${#logs[@]} -lt 8 ] && add_role log "$1" && logs+=("$path"); }

is_in_data_dir() {
  local directory
  for directory in "\${data_dirs[@]}"; do [[ $1 == "$directory"/* ]] && return; done
  return 1
}

# Decides from a file's name and place whether it is a log, something that the node starts with, or neither.
consider() {
  add_role named "$1" || return
  local file=$path
  case \${file##*/} in
    *access* | *slow* | *audit* | *query*) [[ $file != *.log ]] || return ;;
  esac
  case $file in
    *.log | *.err | *.out) is_in_data_dir "$file" && [ -z "$2" ] || add_log "$file"; return ;;
  esac
  [ -f "$file" ] || return
  case $file in
    *.conf | *.cnf | *.cfg | *.toml | *.yaml | *.yml | *.ini | *.properties | *.crt | *.cer | *.pem | *.key) ;;
    *) is_in_data_dir "$file" && return
      case $file in
        /var/* | /run/*) [ -x "$file" ] || return ;;
        /etc/* | *.json | *.xml | *.env | *.acl | *.sh | *.py | *.js | *.mjs | *.rb | *.jar | *.so) ;;
        *) [ -x "$file" ] || return ;;
      esac ;;
  esac
  add_start_file "$file"
}

# Adds a word that may be a path. $1 is the text before it, and the other arguments are directories to resolve it in.
add_named() {
  local before=$1 word=$2 base
  shift 2
  [[ -n $word && $word != //* && $word != / ]] || return
  if [[ $word != /* ]]; then
    for base in "$@" ''; do [ -n "$base" ] && [ -e "$base/\${word%%\**}" ] && break; done
    [ -n "$base" ] || return
    word=\${base%/}/$word
  fi
  if [[ $word == *\** ]]; then [[ \${word%/*} == *\** ]] || add_matches "\${word%/*}" "\${word##*/}"
  elif [[ $before == '!includedir'* ]]; then add_matches "\${word%/}" '*.cnf'
  elif [[ $before =~ $data_key ]]; then add_data_dir "$word"
  elif [[ $before =~ $cd_key ]]; then add_role named "$word"; script_cwd=$word
  elif [[ $before =~ $input_key && -f $word ]]; then add_start_file "$word"
  elif [[ $before =~ $log_key && $word != *.pid ]]; then add_log "$word"
  else consider "$word" named; fi
}

# Sets $lines. A pipe would cost a process, and a here-string may need space on a disk.
split_lines() { local IFS=$'\n'; lines=($1); }

# Adds the paths that a text names. $2 is the directory of the file that has the text.
scan() {
  local line before word quoted lines scanned=0 count=0
  [[ $1 == */* ]] || return
  split_lines "$1"
  for line in "\${lines[@]}"; do
    [[ $line == */* && ! $line =~ ^[[:space:]]*[#\;] ]] || continue
    ((scanned++ < 200)) || break
    line=\${line:0:2000}
    while [[ $line =~ $path_pattern ]] && [ $((count += 1)) -le 200 ]; do
      word=\${BASH_REMATCH[2]}
      before=\${line%%"\${BASH_REMATCH[0]}"*}\${BASH_REMATCH[1]}
      line=\${line#*"\${BASH_REMATCH[0]}"}
      quoted=$word\${line%%\"*}
      [[ $before == *\" && -e $quoted ]] && word=$quoted
      [[ $line == [%\$]* ]] || add_named "$before" "$word" "$script_cwd" "$cwd" "$known_cwd" "$2" "\${2%/*}"
    done
  done
}

# Adds a directory's entries. $2 is "all", or "stable" to leave out names that churn. Leaves them in $entries.
list_directory() {
  local entry count=0
  entries=()
  add_path "$1" && [ -d "$path" ] || return
  local directory=$path
  [ -r "$directory" ] && [ -x "$directory" ] || { emit denied "$directory" ''; return 1; }
  while IFS= read -r -d '' entry; do
    [ "$entry" != / ] || { emit listing "$directory" "$2"; return; }
    [ -z "$inside" ] || is_shown "$directory/$entry" || continue
    [ $((count += 1)) -le ${MAX_LISTED_ENTRIES} ] && add_path "$directory/$entry" || break
    entries+=("$path")
  done < <({ timeout 1 find -H "$directory" -mindepth 1 -maxdepth 1 -printf '%f\0' && printf '/\0'; } |
    if [ $2 = all ]; then exec cat; else exec grep -azvE "$churning"; fi)
  emit skip "entries of $directory" 'the directory has too many entries'
}

add_matches() {
  local file
  list_directory "$1" all
  for file in "\${entries[@]}"; do [[ \${file##*/} != $2 ]] || consider "$file"; done
}

list_directories() {
  local file directory
  for directory in "\${data_dirs[@]}"; do list_directory "$directory" stable; done
  [ -z "$scope" ] || return
  for file in "$cwd/." "\${start_files[@]}"; do
    directory=\${file%/*}
    case $directory/ in
      / | // | /etc/ | /etc/default/ | /etc/sysconfig/ | /etc/ssl/* | /tmp/ | /root/ | /usr/* | /lib* | /bin/ | /sbin/ | /run/* | */systemd/*) ;;
      *) [ -n "\${has_role[data$directory]}\${has_role[listed$directory]}" ] || list_directory "$directory" stable
        has_role[listed$directory]=1 ;;
    esac
  done
}
`;
