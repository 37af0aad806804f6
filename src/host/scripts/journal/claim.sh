# shellcheck shell=bash
# Functions for the file `started`, which claims a journal entry and names the script that did so.
#
# An entry is a folder that records one command. These functions run inside it. It can hold:
#   started   startedAt, pid, born and boot, as NAME=VALUE. With closed=1, the command was blocked and never ran.
#   command   The command line.
#   group     The ID of the command's process group.
#   out       Its output, up to a limit.
#   dropped   The number of bytes beyond that limit.
#   exit      finishedAt, code, why, leftover, escaped and background, as NAME=VALUE.
#
# A script claims an entry by hard-linking a fully written file to `started`. That is atomic, and a script that is
# killed before then has claimed nothing.

# Sets $born to the start time of the process $1, which distinguishes it from a later process with the same PID.
read_birth() {
  local stat
  born=''
  if { read -r stat < "/proc/$1/stat"; } 2> /dev/null; then
    # shellcheck disable=SC2086 # Splits the fields after the program's name.
    set -- ${stat##*) }
    born=${20}
  fi
}

# Sets $boot to the ID of the current boot, or to nothing.
read_boot() {
  boot=''
  { read -r boot < /proc/sys/kernel/random/boot_id; } 2> /dev/null
}

# Writes this script's claim to started.$$.
prepare_claim() {
  read_clock
  read_birth $$
  read_boot
  printf 'startedAt=%s\npid=%s\nborn=%s\nboot=%s\n' "$now_ms" $$ "$born" "$boot" > "started.$$"
}

# Sets $claim_pid, $claim_born and $claim_boot from the claim, and $born and $boot to today's values.
read_claim() {
  local name value
  while IFS='=' read -r name value; do
    case $name in
      pid) claim_pid=$value ;;
      born) claim_born=$value ;;
      boot) claim_boot=$value ;;
    esac
  done < started
  read_boot
  read_birth "$claim_pid"
}

# Succeeds while the script that claimed the entry is running. Call read_claim first.
is_supervised() {
  [ "$boot" = "$claim_boot" ] && kill -0 "$claim_pid" && [ "$born" = "$claim_born" ]
}
