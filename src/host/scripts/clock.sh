# shellcheck shell=bash
# Sets $now_ms. Bash 5 needs no process for that.
read_clock() {
  now_ms=${EPOCHREALTIME/[.,]/}
  now_ms=${now_ms%???}
  if [ -z "$now_ms" ]; then
    now_ms=$(date +%s)000
  fi
}
