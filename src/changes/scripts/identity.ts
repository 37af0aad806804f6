import { type ChangeSite, isDeep, type PathChange } from '../../domain/changes/prepared.js';
import { bash, type ScriptPart } from './frame.js';

/*
 * Bash functions that find a file's other paths. Every mount shows one folder or file of a file system, so a path is
 * translated to a place in its file system, and then back through each mount that shows that place. Mounts that are
 * hidden by a later mount count too. Hard links cannot be listed, so they are only looked for in the data directories.
 */
const ALIAS_FUNCTIONS = bash`
read_mounts() {
  local device root point; devices=(); roots=(); points=()
  while read -r _ _ device root point _; do
    printf -v root %b "#{root//\\/\\0}"; printf -v point %b "#{point//\\/\\0}"
    devices+=("$device"); roots+=("#{root%/}"); points+=("#{point%/}")
  done < /proc/self/mountinfo || fail "the list of mounts cannot be read"
}
list_mounted() {
  local i k place
  for i in "#{!points[@]}"; do
    [[ $1/ = "#{points[i]}"/* ]] || continue; place=#{roots[i]}#{1#"#{points[i]}"}
    for k in "#{!points[@]}"; do
      [ $k != $i ] && [ "#{devices[k]}" = "#{devices[i]}" ] && [[ #{points[k]} != /run/medic-mounts/* ]] || continue
      if [[ $place/ = "#{roots[k]}"/* ]]; then printf '%s\0' "#{points[k]}#{place#"#{roots[k]}"}"
      elif [ -n "$2" ] && [[ #{roots[k]} = "$place"/* ]]; then printf '%s\0' "#{points[k]}"; fi
    done
  done
}
list_linked() {
  local inode entry; local -A wanted
  [ #{#data[@]} != 0 ] && { [ ! -d "$1" ] || [ "$kind" = move ]; } || return 0
  for inode in $(find "$1" -xdev -type f -links +1 -printf '%D:%i\n' 2> /dev/null); do wanted[$inode]=1; done
  [ #{#wanted[@]} = 0 ] || while IFS= read -r -d '' entry; do
    [ -z "#{wanted[#{entry%% *}]}" ] || printf '%s\0' "#{entry#* }"
  done < <(find "#{data[@]}" -type f -links +1 -printf '%D:%i %p\0' 2> /dev/null)
}
list_aliases() { { list_mounted "$1" "$deep"; list_linked "#{2:-$1}"; } | tr '\001-\037\000' '[?*31]\n' | sort -u | grep -vxF -e "$1" -e ''; }
must_have_no_new_alias() {
  local one known
  while IFS= read -r one; do
    for known in "#{@:2}"; do [ "$one" != "$known" ] || continue 2; done
    fail "nothing was changed, because a mount or a hard link now also leads from $1 to $one"
  done < <(list_aliases "$1")
}
is_data() { local one; for one in "#{data[@]}"; do [[ $1/ != "$one"/* ]] || return 0; done; false; }
must_have_no_outside_links() {
  [ -d "$name" ] || (( $(stat -c %h "$name") == 1 || $(stat -c %h "$name") <= $(list_linked "$name" | sort -zu | tr -dc '\000' | wc -c) )) ||
    fail "$real has other hard links, which would change with it: an operator must do this manually"
}
`;

/*
 * Bash functions that recognise a file. A file system reuses inode numbers at once, so the birth time is compared too.
 * Device numbers are left out, because they change when a container or a host restarts. So is the birth time on an
 * overlay file system, which gives a file of its image a new one when the file is first changed.
 *
 * Before a change, the first and last MiB that the approver saw must also be intact, which lets a log grow. Files in a
 * data directory are exempt, because the service rewrites them in place.
 *
 * Before a rollback, the same size and modification time are enough. The rollback of a later step may have put a copy
 * of the file in its place.
 */
const FILE_FUNCTIONS = bash`
fingerprint() { stat -c '%i %.9W %s %.9Y' -- "$1" 2> /dev/null; }
sample() {
  local sum span=$(($2 < 1048576 ? $2 : 1048576))
  [ -f "$1" ] && [ ! -L "$1" ] && [ -r "$1" ] || return 0
  sum=$({ head -c $span "$1"; dd if="$1" bs=64k iflag=skip_bytes,count_bytes skip=$(($2 - span)) count=$span; } 2> /dev/null | sha256sum)
  echo "#{sum:0:16}"
}
is_approved_file() {
  local was=($judged_file) now=($(fingerprint "$name"))
  [ "#{now[0]}" = "#{was[0]}" ] || return
  [ "#{now[1]}" = "#{was[1]}" ] || [ "$(stat -f -c %T .)" = overlayfs ] || return
  [ -z "#{was[3]}" ] || { [ "$(sample "$name" "#{was[2]}")" = "#{was[3]}" ] && [[ -n $may_grow || #{now[2]} = "#{was[2]}" ]]; }
}
must_be_as_approved() {
  must_have_no_new_alias "$real" "#{aliases[@]}"; [ -z "$to" ] || must_have_no_new_alias "$real_to" "#{to_aliases[@]}"
  [ -z "$judged_file" ] || is_approved_file ||
    fail "nothing was changed, because $real is not the approved file: it was removed, replaced or rewritten"
}
remember() { fingerprint "$1" > "$dir/file"; }
is_remembered() {
  [ -s "$dir/file" ] || return 0
  local was=($(< "$dir/file")) now=($(fingerprint "$1"))
  [ "#{now[*]:0:2}" = "#{was[*]:0:2}" ] || { [ "#{now[3]}" = "#{was[3]}" ] && [[ -d $1 || #{now[2]} = "#{was[2]}" ]]; }
}
must_be_remembered() { is_remembered "$1" || fail "#{2:-$real} was replaced after this step, so it was left alone"; }
`;

/**
 * Builds the part of the script that identifies a file by more than its path. The script stops if the file is not the
 * one that the approver saw, or if it has gained a path that policy did not check.
 */
export const buildIdentityPart = (change: PathChange, site: ChangeSite): ScriptPart => ({
  variables: {
    kind: change.kind,
    deep: isDeep(change) ? 'yes' : '',
    aliases: site.aliases ?? [],
    to_aliases: site.toAliases ?? [],
    judged_file: site.identity ?? '',
    may_grow: site.addsCode ? '' : 'yes',
    skipped_names: site.skipped?.names ?? '',
    skipped_paths: site.skipped?.paths ?? [],
  },
  functions: `${ALIAS_FUNCTIONS}\n${FILE_FUNCTIONS}`,
});
