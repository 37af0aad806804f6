# shellcheck shell=bash
# Prints a journal entry: lines of NAME=VALUE, an empty line, and the command's output.
#
# Inputs:
#   entry        The command's journal entry.
#   head_bytes   How much to print from the start of a long output.
#   tail_bytes   How much to print from its end.
declare entry head_bytes tail_bytes

source ../clock.sh
source ./claim.sh

# Succeeds if the command or its supervisor is running.
is_running() {
  local group_id=''
  read_claim
  read -r group_id < group
  if is_supervised; then
    return 0
  fi
  [ "$boot" = "$claim_boot" ] && [ -n "$group_id" ] && kill -0 -- "-$group_id"
}

exec 2> /dev/null
if ! cd "$entry" || [ ! -e started ] || [[ $(cat started) == *closed=1* ]]; then
  printf 'state=none\n\n'
  exit 0
fi

state=started
running=0
if [ -e exit ]; then
  state=finished
elif is_running; then
  running=1
fi

size=0
if [ -e out ]; then
  size=$(wc -c < out)
fi
dropped=0
if [ -s dropped ]; then
  dropped=$(cat dropped)
fi

printf 'state=%s\nrunning=%s\nsize=%s\ndropped=%s\n' "$state" "$running" $((size)) $((dropped))
cat started
if [ "$state" = finished ]; then
  cat exit
fi
printf '\n'

[ -e out ] || exit 0
if ((size <= head_bytes + tail_bytes)); then
  cat out
else
  head -c "$head_bytes" out
  tail -c "$tail_bytes" out
fi
