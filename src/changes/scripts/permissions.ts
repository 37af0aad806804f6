import type { Change } from '../../domain/changes/change.js';
import { padMode } from './files.js';
import { bash, type ScriptPart } from './frame.js';

type Of<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>;

/*
 * Bash code that walks a directory tree. It does not follow links, and it skips other file systems, including their
 * mount points, which `find -xdev` alone would still list.
 */
const WALK = bash`
walk() {
  local point skipped=()
  while read -r _ point _; do
    printf -v point %b "#{point//\\/\\0}"
    [[ $point != "$real"/* ]] || skipped+=(-path "$name#{point#"$real"}" -prune -o)
  done < /proc/self/mounts
  find "$name" "#{depth[@]}" -xdev "#{skipped[@]}" "$@"
}
`;

/*
 * Builds the script part that changes ownership. Files that already have the requested owner are neither changed nor
 * recorded for the rollback.
 */
export const buildOwnerPart = ({ owner, recursive }: Of<'set-owner'>): ScriptPart => ({
  variables: { owner, depth: recursive ? [] : ['-maxdepth', '0'] },
  functions: `${WALK}\n${bash`
others() { walk ! \( -user "#{owner%:*}" -group "#{owner#*:}" \) "$@"; }
state() {
  counts=$(others -printf '%u:%g\n' | sort | uniq -c | while read -r count who; do printf '%s (%s), ' "$who" "$count"; done) || return
  counts=#{counts%, }; echo "#{counts:-$owner}"
}
check() {
  must_be_plain; must_know_owner; [ #{#depth[@]} != 0 ] || must_have_no_logins
  [ "$(others -printf . | wc -c)" -le 200000 ] || fail "more than 200000 entries would change: name a path below $real"
  [ -z "$(others -type f -perm /6000 -print -quit)" ] || fail "$real has a setuid or setgid file, which a new owner would alter"
}
save() { others -printf '%U:%G %p\0' > "$dir/owners"; }
apply() { PATH=/usr/bin:/bin others -execdir chown -h "$owner" {} +; }
undo() {
  declare -A prior lists; mkdir -p "$dir/lists"
  while IFS= read -r -d '' line; do prior[#{line#* }]=#{line%% *}; done < "$dir/owners"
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
restricted() { walk \( -type d ! -perm -700 -o -type f ! -perm -600 \) "$@"; }
state() { marks=$(restricted -printf .) && echo "restricted entries: #{#marks}"; }
check() {
  must_be_plain; must_have_no_logins
  marks=$(restricted -printf .) || fail "$real has directories that cannot be listed without sudo"
  [ #{#marks} -le 200000 ] || fail "more than 200000 entries would change: name a path below $real"
}
save() { restricted -printf '%m %p\0' > "$dir/modes"; }
apply() {
  PATH=/usr/bin:/bin restricted \( -type d -execdir chmod u+rwx {} + -o -execdir chmod u+rw {} + \)
}
undo() {
  declare -A prior; letters=('' x w wx r rx rw rwx)
  while IFS= read -r -d '' line; do prior[#{line#* }]=#{line%% *}; done < "$dir/modes"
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
check() { must_be_plain; [ -d "$name" ] || (( (8#$mode & 8#2000) == 0 )) || fail "only a directory may be made setgid"; }
apply() { chmod "0$mode" "$name"; }
undo() { chmod "0$(< "$dir/before")" "$name"; }
`,
});

export const buildAttributePart = ({ attribute, on }: Of<'set-attribute'>): ScriptPart => ({
  variables: { attribute, sign: on ? '+' : '-', opposite: on ? '-' : '+' },
  functions: bash`
state() { flags=$(lsattr -d "$name") || return; case #{flags%% *} in *$attribute*) echo set ;; *) echo clear ;; esac; }
check() { must_be_plain; }
apply() { chattr "$sign$attribute" "$name"; }
undo() { chattr "$opposite$attribute" "$name"; }
`,
});
