# shellcheck shell=bash disable=SC2154
# Prints the inputs of a query's filters as records, which filtered-read-scripts.ts parses. The caller sets "mark", and for
# each record "index" and "text". A text is held until its command has ended, so whatever precedes its record is that
# command's standard error.
exec 2>&1
total_chars=0

# take LIMIT
# Encodes standard input, up to just over the limit.
take() {
  head -c $(($1 + 3)) | base64 | tr -d '\n'
}

replay() {
  printf %s "$text" | base64 -d
} 2> /dev/null

# record ROLE LIMIT [FILE]
# Call it straight after setting "text", because it records the last exit code. It fails if the text is over the limit. A
# long text is sent through gzip if the host has it, because SSH compresses base64 poorly.
record() {
  local code=$? is_whole=1 packed=''
  local groups=$((($2 + 2) / 3))
  if [ ${#text} -gt $((groups * 4)) ] || is_surplus_log "$3"; then
    text=-
    is_whole=
  elif [ ${#text} -gt 16384 ]; then
    packed="*$(compress)" || packed=
  fi
  total_chars=$((total_chars + ${#text}))
  printf '\0%s' "$mark" "$index" "$1" "$code" "$3" "${packed:-$text}" ''
  [ -n "$is_whole" ]
}

# Many rotated logs count as one large log.
is_surplus_log() {
  [[ $total_chars -gt $max_log_chars && $1 =~ /logs?/|\.log ]]
}

compress() {
  set -o pipefail
  replay | gzip | base64
} 2> /dev/null

finish() {
  printf '\0%s\0' "$mark"
}
