import type { Change } from '../../domain/changes/change.js';
import { bash, type ScriptPart } from './frame.js';

/*
 * Builds the script part that changes a container's memory limit. The container engine has a second limit, on memory
 * plus swap, which must not be below the memory limit, so the script updates both. If the second limit is the default
 * (twice the memory), the script keeps that ratio. Otherwise, it keeps the amount of swap.
 */
export const buildMemoryPart = ({ bytes }: Extract<Change, { kind: 'set-memory-limit' }>): ScriptPart => ({
  variables: { bytes: String(bytes) },
  functions: bash`
read_limits() {
  read -r memory total < <(control inspect --type container --format '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}' "$unit")
}
set_limit() {
  read_limits || return
  if [ "$total" -le 0 ]; then total=-1; elif [ "$total" = $((2 * memory)) ]; then total=$((2 * $1)); else total=$(($1 + total - memory)); fi
  control update --memory "$1" --memory-swap "$total" "$unit"
}
state() { read_limits && echo "$memory bytes"; }
check() {
  read_limits || fail "the limits of $unit cannot be read"
  [ "$memory" != 0 ] || fail "$unit has no memory limit"
  [ "$bytes" -ge "$memory" ] || fail "a limit below the current $memory bytes could kill the process"
}
apply() { set_limit "$bytes"; }
undo() { read -r prior _ < "$dir/before" && set_limit "$prior"; }
`,
});
