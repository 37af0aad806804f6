# shellcheck shell=bash
# Adds or deletes one entry of a network table, such as a route or a firewall rule. Follows the table's own file, which
# defines these functions:
#   list    prints the table's entries.
#   add     adds the entry $1. In a table whose order matters, $2 is its position.
#   delete  deletes the entry $1.
#
# A tool such as `ip` may print an entry differently from how it was written. An entry therefore matches any line that
# contains all of its words in order, and an added entry is recorded as the tool prints it.
#
# From Medic:
#   operation  `add` or `delete`
#   entry      the entry, in the format that `NetworkTable` in src/domain/changes/change.ts describes
#   exact      set if only an equal line matches. In a firewall rule, extra words change the meaning.
#   first      1 to add the entry at the top, or empty to add it at the end
# From frame.sh: action, dir
declare -g operation entry exact first action dir

# shellcheck disable=SC2206 # An entry is a list of words.
words=($entry)
is_read=''

# Prints the entries with single spaces, except in lines with quoted text.
entries() {
  list | sed -E 's/\s+$//; /"/!s/\s+/ /g'
}

# Prints the number of the first line that is $1.
position() {
  entries | grep -nFx -- "$1" | sed -n '1s/:.*//p'
}

# Checks whether the line $1 starts with the entry's first word, and has the others in order.
has_words() {
  local word n=0
  for word in $1; do
    if [ "$word" = "${words[n]}" ]; then
      n=$((n + 1))
    fi
  done
  [[ $n == "${#words[@]}" && ${1%% *} == "${words[0]}" ]]
}

# Prints the lines of the table $1 that match the entry.
matches() {
  local all=$1 line
  if [ -s "$dir/entry" ]; then
    grep -Fx -f "$dir/entry" <<< "$all"
  elif ! grep -Fx -- "$entry" <<< "$all" && [ -z "$exact" ]; then
    while read -r line; do
      if has_words "$line"; then
        printf '%s\n' "$line"
      fi
    done <<< "$all"
  fi
  return 0
}

# Sets `listing` to the table and `matched` to the lines that match. Everything before the change shares one reading.
read_table() {
  [ -z "$is_read" ] || return 0
  listing=$(entries) || return
  matched=$(matches "$listing")
  is_read=1
}

# Takes that reading outside the subshell in which `state` runs, which reports a failure.
locate() {
  is_read=''
  if [ "$action" = apply ]; then
    read_table 2> /dev/null
  fi
}

# Prints whether the table has the entry, and how often.
state() {
  read_table || return
  case $matched in
    '') echo absent ;;
    *$'\n'*) echo "present $(grep -c . <<< "$matched") times" ;;
    *) echo present ;;
  esac
}

# Stops unless an entry to add is new, or an entry to delete matches one line. Sets `found` to that line.
check() {
  read_table || fail "the entries cannot be listed: check the names in the entry, and that the host has sudo"
  found=$matched
  if [[ $found == *$'\n'* ]]; then
    found=$(sort -u <<< "$found")
  fi
  if [ "$operation" = add ]; then
    [ -z "$found" ] || fail "the entry already exists"
  elif [ -z "$found" ]; then
    fail "the host has no such entry: list the entries, and copy one exactly"
  elif [[ $found == *$'\n'* ]]; then
    fail "several entries match: copy a whole line"
  else
    report entry "$found"
  fi
}

# Records the table, and the line to delete with its position. The change follows, so the reading is not used again.
save() {
  local numbered
  is_read=''
  if [ -n "$listing" ]; then
    printf '%s\n' "$listing"
  fi > "$dir/list" || return
  if [ "$operation" != add ]; then
    printf '%s\n' "$found" > "$dir/entry" || return
    numbered=$(grep -nFx -- "$found" "$dir/list") || return
    echo "${numbered%%:*}" > "$dir/position"
  fi
}

# Adds the entry. If the table gains exactly one line, apart from the kernel's own routes, that line is recorded.
add_and_record() {
  local count added
  count=$(wc -l < "$dir/list")
  add "$entry" "${first:-$((count + 1))}" || return
  added=$(comm -13 <(sort "$dir/list") <(entries | sort) | grep -v '^\(local\|broadcast\) ')
  if [[ -n $added && $added != *$'\n'* ]]; then
    printf '%s\n' "$added" > "$dir/entry"
  fi
}

# Adds or deletes the entry.
apply() {
  if [ "$operation" = add ]; then
    add_and_record
  else
    delete "$found"
  fi
}

# Deletes the added entry, or puts the deleted one back at its position. The table may have become shorter since.
undo() {
  local at last
  if [ "$operation" = add ]; then
    delete "$(matches "$(entries)" | sed -n 1p)"
  else
    at=$(< "$dir/position")
    last=$(($(entries | wc -l) + 1))
    add "$(< "$dir/entry")" $((at < last ? at : last))
  fi
}
