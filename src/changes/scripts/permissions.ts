import type { Change } from '../../domain/changes/change.js';
import { padMode } from './files.js';
import { bash, type ScriptPart } from './frame.js';

type Of<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>;

/*
 * Bash code that walks a directory tree. It does not follow links, and it skips other file systems, including their
 * mount points, which `find -xdev` alone would still list.
 *
 * `selected` walks only the entries that the change affects. These match the `find` expression in `wrong`, and are
 * neither protected, such as keys, nor hard-linked from a place that the walk does not reach.
 */
const WALK = bash`
escape() { escaped=#{1//\\/\\\\}; escaped=#{escaped//\[/\\[}; escaped=#{escaped//\*/\\*}; escaped=#{escaped//\?/\\?}; }
walk() { find "$name" "#{depth[@]}" -xdev "#{mounted[@]}" "$@"; }
selected() { walk \( "#{protected[@]}" \) -prune -o \( "#{wrong[@]}" \) ! \( "#{shared[@]}" \) "$@"; }
survey() {
  local one; mounted=(); protected=(-false); shared=(-false); choose
  for one in "#{points[@]}"; do
    [[ $one != "$real"/* ]] || { escape "$name#{one#"$real"}"; mounted+=(-path "$escaped" -prune -o); }
  done
  [ #{#depth[@]} = 0 ] || return 0
  if [ -n "$skipped_names" ]; then
    grep -qiP -e "$skipped_names" <<< server.key || fail "grep on this host cannot recognise keys, because it lacks -P"
    while IFS= read -r -d '' one; do escape "$one"; protected+=(-o -name "$escaped"); done < <(
      walk -printf '%f\0' 2> /dev/null | grep -ziP -e "$skipped_names" | sort -zu)
    escape "$name"
    while IFS= read -r -d '' base; do
      for one in "#{skipped_paths[@]}"; do [[ $one != "$base"/* ]] || protected+=(-o -path "$escaped#{one#"$base"}"); done
    done < <(printf '%s\0' "$real"; list_mounted "$real")
  fi
  for one in $(selected ! -type d -links +1 -printf '%i %n\n' 2> /dev/null | list_shared_inodes); do shared+=(-o -inum "$one"); done
  (( #{#protected[@]} + #{#shared[@]} <= 2 + 3 * 500 )) ||
    fail "$real has more than 500 keys or files with hard links elsewhere: name a path below it"
}
check_tree() {
  must_be_plain; [ #{#depth[@]} != 0 ] || must_have_no_logins; must_have_no_outside_links
  marks=$(selected -printf .) || fail "$real has directories that cannot be listed without sudo"
  [ #{#marks} -le 200000 ] || fail "more than 200000 entries would change: name a path below $real"
  [ "$action" != inspect ] || for _ in {0..10}; do
    IFS= read -r -d '' one || break; one=#{one#./}; report skipped "#{real%/*}/#{one//[[:cntrl:]]/?}"
  done < <(walk \( "#{protected[@]}" -o "#{shared[@]}" \) -prune \( -type d -o "#{wrong[@]}" \) -print0 | sort -z)
}
read_saved() { while IFS= read -r -d '' line; do prior[#{line#* }]=#{line%% *}; done < "$dir/$1"; }
matches_saved() {
  local -A prior; read_saved "$1" || return
  while IFS= read -r -d '' line; do
    was=#{prior[#{line#* }]}; [ -z "$was" ] || is_same "$was" "#{line%% *}" || return
  done < <(walk -printf "$2 %p\\0" 2> /dev/null)
}
`;

/*
 * Builds the script part that changes ownership. Files that already have the requested owner are neither changed nor
 * recorded for the rollback. The kernel removes a file's capabilities, setuid bit and setgid bit when its owner
 * changes, so such files are refused.
 */
export const buildOwnerPart = ({ owner, recursive }: Of<'set-owner'>): ScriptPart => ({
  variables: { owner, depth: recursive ? [] : ['-maxdepth', '0'] },
  functions: `${WALK}\n${bash`
choose() { wrong=(! \( -user "#{owner%:*}" -group "#{owner#*:}" \)); }
state() {
  counts=$(selected -printf '%u:%g\n' | sort | uniq -c | while read -r count who; do printf '%s (%s), ' "$who" "$count"; done) || return
  counts=#{counts%, }; echo "#{counts:-$owner}"
}
check() {
  must_know_owner; check_tree
  [ -z "$(selected -type f -perm /6000 -print -quit)" ] || fail "$real has a setuid or setgid file, which a new owner would alter"
  must_have_no_capabilities < <(selected -type f -print0)
}
save() { selected -printf '%U:%G %p\0' > "$dir/owners"; }
apply() { PATH=/usr/bin:/bin selected -execdir chown -h "$owner" {} + && remember "$name"; }
is_same() { [ "$1" = "$2" ]; }
is_restored() { matches_saved owners %U:%G; }
revert() {
  local -A prior lists; must_be_remembered "$name"; mkdir -p "$dir/lists"; read_saved owners
  while IFS= read -r -d '' entry; do
    who=#{prior[$entry]}; [ -n "$who" ] || continue
    [ -n "#{lists[$who]}" ] || { lists[$who]=1; : > "$dir/lists/$who"; }
    printf '%s\0' "$entry" >> "$dir/lists/$who"
  done < <(walk -user "#{owner%:*}" -group "#{owner#*:}" -print0)
  for who in "#{!lists[@]}"; do xargs -0 chown -h "$who" < "$dir/lists/$who" || return; done
}
`}`,
});

/*
 * The script part that grants access permissions to the files' owner. Its rollback removes only the permission bits
 * that were added, and skips files that the service has since deleted. The rollback processes a directory's contents
 * before the directory itself.
 */
export const OWNER_ACCESS_PART: ScriptPart = {
  variables: { depth: [] },
  functions: `${WALK}\n${bash`
choose() { wrong=(-type d ! -perm -700 -o -type f ! -perm -600); }
state() { marks=$(selected -printf .) && echo "restricted entries: #{#marks}"; }
check() { check_tree; }
save() { selected -printf '%m %p\0' > "$dir/modes"; }
apply() {
  PATH=/usr/bin:/bin selected \( -type d -execdir chmod u+rwx {} + -o -execdir chmod u+rw {} + \) && remember "$name"
}
is_same() { (( ((8#$1 ^ 8#$2) & 8#700) == 0 )); }
is_restored() { matches_saved modes %m; }
revert() {
  local -A prior; must_be_remembered "$name"; letters=('' x w wx r rx rw rwx); read_saved modes
  while IFS= read -r -d '' entry; do
    [ -z "#{prior[$entry]}" ] || chmod "u-#{letters[~8##{prior[$entry]} >> 6 & 7]}" "$entry" || return
  done < <(walk \( -type d -o -type f \) -print0 | LC_ALL=C sort -rz)
}
`}`,
};

/*
 * Builds the script part that changes a file's mode. Note that `chmod` keeps a directory's setgid bit unless the mode
 * has five digits.
 */
export const buildModePart = ({ mode }: Of<'set-mode'>): ScriptPart => ({
  variables: { mode: padMode(mode) },
  functions: bash`
state() { bits=$(stat -c %a "$name") && printf '%04d\n' "$bits"; }
check() {
  must_be_plain; must_have_no_outside_links
  [ -d "$name" ] || (( (8#$mode & 8#2000) == 0 )) || fail "only a directory may be made setgid"
}
apply() { chmod "0$mode" "$name" && remember "$name"; }
revert() { must_be_remembered "$name"; chmod "0$(< "$dir/before")" "$name"; }
`,
});

export const buildAttributePart = ({ attribute, on }: Of<'set-attribute'>): ScriptPart => ({
  variables: { attribute, sign: on ? '+' : '-', opposite: on ? '-' : '+' },
  functions: bash`
state() { flags=$(lsattr -d "$name") || return; case #{flags%% *} in *$attribute*) echo set ;; *) echo clear ;; esac; }
check() { must_be_plain; must_have_no_outside_links; }
apply() { chattr "$sign$attribute" "$name" && remember "$name"; }
revert() { must_be_remembered "$name"; chattr "$opposite$attribute" "$name"; }
`,
});
