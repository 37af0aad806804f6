import type { ChangeSite, PathChange } from '../../domain/changes/prepared.js';
import { bash, type ScriptPart } from './frame.js';

/** These kinds act on a symbolic link itself. All other kinds follow the link. */
const ENTRY_KINDS: readonly PathChange['kind'][] = ['create-file', 'create-directory', 'move', 'set-symlink'];

/**
 * Builds the part of the script that is common to all changes to a path. The script stops unless the path still
 * resolves to the same location as when policy evaluated the change. It then changes into the parent directory, so that
 * the change cannot be redirected by replacing one of the directories in the path.
 *
 * A change to a path defines `revert` instead of `undo`, and its rollback succeeds only if `is_restored` then holds. It
 * may define `survey`, which runs once the path is located.
 */
export const buildPathPart = (change: PathChange, site: ChangeSite): ScriptPart => ({
  variables: {
    path: change.path,
    to: ('to' in change && change.to) || '',
    follow: ENTRY_KINDS.includes(change.kind) ? '' : 'yes',
    judged_path: site.realPath ?? '',
    judged_to: site.realTo ?? '',
    data: site.dataDirs,
  },
  functions: bash`
resolve() {
  if [ -n "$2" ]; then found=$(readlink -m -- "$1" && echo .); found=#{found%??}
  else found=$(readlink -m -- "#{1%/*}/" && echo .); found=#{found%??}; found=#{found%/}/#{1##*/}; fi
  case $found in *[[:cntrl:]]*) fail "$1 leads to a name with control characters" ;; /*) ;; *) fail "$1 cannot be resolved" ;; esac
}
resolve_to() { resolve "$to"; }
locate() {
  resolve "$path" "$follow"; real=$found; name=./#{real##*/}; report path "$real"
  real_to=; [ -z "$to" ] || { resolve_to; real_to=$found; report to "$real_to"; }
  read_mounts
  if [ "$action" = inspect ]; then describe_path; [ -z "$deferred" ] || return 0
  elif [ "$real" != "$judged_path" ] || { [ "$action" = apply ] && [ "$real_to" != "$judged_to" ]; }; then
    fail "nothing was changed, because a symbolic link now leads elsewhere: $real $real_to"
  fi
  cd -P -- "#{real%/*}/" 2> /dev/null && [ "#{PWD%/}" = "#{real%/*}" ] ||
    fail "the directory #{real%/*}/ does not exist or cannot be entered: correct the path, or create the directory first"
  [ "$action" != apply ] || [ -d "$dir" ] || must_be_as_approved
  survey
}
survey() { :; }
is_restored() { [ "$(state)" = "$(< "$dir/before")" ]; }
undo() { revert && is_restored; }
exists() { [ -e "$1" ] || [ -L "$1" ]; }
must_exist() { exists "$name" || fail "$real does not exist: check the path"; }
must_be_absent() { ! exists "$name" || fail "$real already exists: edit it, or set it aside in an earlier step"; }
must_be_plain() {
  must_exist; [ ! -L "$name" ] && { [ -f "$name" ] || [ -d "$name" ]; } || fail "$real is not a file or a directory"
}
must_have_no_logins() {
  [ -z "$(find "$name" -xdev -name .ssh -print -quit 2> /dev/null)" ] || fail "$real contains SSH keys: name a path below it"
}
list_shared_inodes() { sort | uniq -c | while read -r seen inode links; do (( seen >= links )) || echo "$inode"; done; }
must_have_no_capabilities() {
  local file start
  if command -v getcap > /dev/null; then
    file=$(xargs -0r getcap 2> /dev/null | head -n 1)
    [ -z "$file" ] || fail "the change would remove file capabilities (#{real%/*}/#{file#./}): an operator must do this manually"
  else
    while IFS= read -r -d '' file; do
      start=; IFS= read -r -d '' -n 4 start 2> /dev/null < "$file"
      [ "$start" != $'\177ELF' ] || fail "#{real%/*}/#{file#./} is a program that may have file capabilities: install getcap, so that Medic can check"
    done
  fi
}
must_know_owner() {
  find / -maxdepth 0 -user "#{owner%:*}" -group "#{owner#*:}" > /dev/null 2>&1 || fail "the host has no user and group $owner"
}
reload_units() { case $real in */systemd/*) systemctl daemon-reload 2> /dev/null ;; esac; :; }
`,
});
