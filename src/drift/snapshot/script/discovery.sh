# shellcheck shell=bash
# Functions that follow the paths in a node's scripts, command line and configuration.

# A word with a slash, and the character before it.
path_pattern='(^|[][:space:]"'\''=:,;(<>[])[-@+!]?([A-Za-z0-9_.@+*-]*/[A-Za-z0-9_./@+*-]*)'
# What comes before a data directory, a log, a file that a script reads, and a script's working directory.
data_key='(^|[^A-Za-z_-]|--)(data[-_.]?(dir|directory|path)|dir|db[-_]?path|wal[-_]dir)["'\''[:space:]=:]*$'
log_key='(>|append:|file:|log[-_]?file|error_log)["'\''[:space:]=]*$'
input_key='(^|[[:space:];])(source|[.]|(mapfile|readarray) [^<]*<)[[:space:]"'\'']+$'
cd_key='(^|[[:space:];])cd[[:space:]"'\'']+$'

# Decides from a file's name and place whether the node starts with it.
is_start_file() {
  [ -f "$1" ] || return
  case $1 in
    *.conf | *.cnf | *.cfg | *.toml | *.yaml | *.yml | *.ini | *.properties | *.crt | *.cer | *.pem | *.key) return 0 ;;
  esac
  if is_in_data_dir "$1"; then
    return 1
  fi
  case $1 in
    /var/* | /run/*) [ -x "$1" ] ;;
    /etc/* | *.json | *.xml | *.env | *.acl | *.sh | *.py | *.js | *.mjs | *.rb | *.jar | *.so) return 0 ;;
    *) [ -x "$1" ] ;;
  esac
}

# Adds the path $1 as a log, as a startup file, or as neither. $2 is `named` if a text names it.
consider() {
  add_role named "$1" || return
  local file=$path
  # These logs record requests, not errors.
  case ${file##*/} in
    *access*.log | *slow*.log | *audit*.log | *query*.log) return ;;
  esac
  if [[ $file == *.log || $file == *.err || $file == *.out ]]; then
    # A database's write-ahead log has such a name too.
    if [ -n "$2" ] || ! is_in_data_dir "$file"; then
      add_log "$file"
    fi
  elif is_start_file "$file"; then
    add_start_file "$file"
  fi
}

# add_matches DIRECTORY GLOB considers the entries that match.
add_matches() {
  local file
  list_directory "$1" all
  for file in "${entries[@]}"; do
    # shellcheck disable=SC2053 # It is a glob.
    if [[ ${file##*/} == $2 ]]; then
      consider "$file"
    fi
  done
}

# Adds the word $2, which may be a path. $1 is the text before it. The other arguments are directories to resolve it in.
add_named() {
  local before=$1 word=$2 base
  shift 2
  [[ -n $word && $word != //* && $word != / ]] || return
  if [[ $word != /* ]]; then
    for base in "$@" ''; do
      if [[ -n $base && -e $base/${word%%\**} ]]; then
        break
      fi
    done
    [ -n "$base" ] || return
    word=${base%/}/$word
  fi

  # Bash compiles a regular expression at each use, so a glob rules out most words first.
  if [[ $word == *\** ]]; then
    if [[ ${word%/*} != *\** ]]; then
      add_matches "${word%/*}" "${word##*/}"
    fi
  elif [[ $before == '!includedir'* ]]; then
    add_matches "${word%/}" '*.cnf'
  elif [[ ($before == *dir* || $before == *path*) && $before =~ $data_key ]]; then
    add_data_dir "$word"
  elif [[ $before == *cd* && $before =~ $cd_key ]]; then
    add_role named "$word"
    script_cwd=$word
  elif [[ -f $word && $before =~ $input_key ]]; then
    add_start_file "$word"
  elif [[ $before =~ $log_key && $word != *.pid ]]; then
    add_log "$word"
  else
    consider "$word" named
  fi
}

# Sets $lines. A pipe would cost a process, and a here-string may need space on a disk.
split_lines() {
  local IFS=$'\n'
  # shellcheck disable=SC2206 # Globs are off.
  lines=($1)
}

# Adds the paths that the text $1 names, up to 200 of them. $2 is the directory of the file that has the text.
scan() {
  local line lines before word quoted scanned=0 count=0
  [[ $1 == */* ]] || return
  split_lines "$1"
  for line in "${lines[@]}"; do
    [[ $line == */* && $line != "${line%%[![:space:]]*}"[#\;]* ]] || continue
    ((scanned++ < 200)) || break
    line=${line:0:2000}
    while [[ $line == */* && $line =~ $path_pattern ]] && ((count++ < 200)); do
      word=${BASH_REMATCH[2]}
      before=${line%%"${BASH_REMATCH[0]}"*}${BASH_REMATCH[1]}
      line=${line#*"${BASH_REMATCH[0]}"}
      # A path in double quotes can have any character.
      quoted=$word${line%%\"*}
      if [[ $before == *\" && -e $quoted ]]; then
        word=$quoted
      fi
      # A path that continues with a variable is incomplete.
      if [[ $line != [%\$]* ]]; then
        add_named "$before" "$word" "$script_cwd" "$cwd" "$known_cwd" "$2" "${2%/*}"
      fi
    done
  done
}
