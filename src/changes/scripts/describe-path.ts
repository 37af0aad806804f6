import { CONFIGURATION_PATH } from '../../policy/changes/executed-text.js';
import { bash, type ScriptPart } from './frame.js';

/**
 * Builds the part of the inspection script that reports what policy needs to know about a path. A folder with more than
 * 5,000 files is assumed to hold programs.
 *
 * @param origin - Where the file is now, if earlier steps of the plan will move it to the change's path.
 */
export const buildDescribePart = (origin: string): ScriptPart => ({
  variables: { origin, configuration: CONFIGURATION_PATH.source },
  functions: bash`
is_script() { local start; IFS= read -r -d '' -n 2 start 2> /dev/null < "$1"; [ "$start" = '#!' ]; }
holds_programs() {
  local entry count=0
  while IFS= read -r -d '' entry; do
    (( ++count <= 5000 )) && ! is_script "#{entry#* }" || return 0
    (( (8##{entry%% *} & 8#111) == 0 )) || [[ $entry =~ $configuration ]] || return 0
  done < <(find -H "$1" -xdev -type f -printf '%m %p\0' 2> /dev/null)
  false
}
classify() {
  if [ -d "$1" ]; then [[ $kind != @(move|set-symlink|mount) ]] || ! holds_programs "$1" || echo programs
  elif [ ! -f "$1" ]; then :
  elif is_script "$1"; then echo script
  elif (( 8#$(stat -L -c %a "$1") & 8#111 )); then echo executable
  elif [ "$(head -c 64 "$1" 2> /dev/null | tr -dc '\000' | wc -c)" = 0 ]; then echo text; fi
}
describe_path() {
  local one link file=#{origin:-$real} facts
  for one in "#{data[@]}"; do
    resolve "$one" yes; report data "$found"; data+=("$found")
    while IFS= read -r -d '' link; do resolve "$link" yes; report data "$found"; data+=("$found"); done < <(
      find "$found" -maxdepth 2 -type l -print0 2> /dev/null)
  done
  list_aliases "$real" "$file" | sed 's/^/alias=/'
  [ -z "$to" ] || list_aliases "$real_to" | sed 's/^/to_alias=/'
  report content "$(classify "$file")"
  [ "$kind" != set-symlink ] || report to_content "$(classify "$real_to")"
  facts=($(fingerprint "$file")) || return 0
  report identity "#{facts[*]:0:3} $(is_data "$real" || sample "$file" "#{facts[2]}")"
}
`,
});
