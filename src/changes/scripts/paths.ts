import type { ChangeSite, PathChange } from '../../domain/changes/prepared.js';
import { bash, type ScriptPart } from './frame.js';

/**
 * The kinds of change that act on a directory entry itself, even if it is a symbolic link. All other kinds follow the
 * link.
 */
const ENTRY_KINDS: readonly PathChange['kind'][] = ['create-file', 'create-directory', 'move', 'set-symlink'];

/**
 * Builds the part of the script that is common to all changes to a path. The script stops unless the path still
 * resolves to the same location as when policy evaluated the change. It then changes into the parent directory, so that
 * the change cannot be redirected by replacing one of the directories in the path.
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
  if [ "$action" = inspect ]; then
    if [ -f "$real" ] && [ -n "$follow" ]; then
      if [ "$(head -c 2 "$real" 2> /dev/null | tr -d '\000')" = '#!' ]; then report program script
      elif [ -n "$(find "$real" -maxdepth 0 -perm /111)" ]; then report program executable; fi
    fi
    for one in "#{data[@]}"; do
      resolve "$one" yes; report data "$found"; data+=("$found")
      while IFS= read -r -d '' link; do resolve "$link" yes; report data "$found"; done < <(
        find "$found" -maxdepth 2 -type l -print0 2> /dev/null)
    done
    [ -z "$deferred" ] || return 0
  elif [ "$real" != "$judged_path" ] || { [ "$action" = apply ] && [ "$real_to" != "$judged_to" ]; }; then
    fail "nothing was changed, because a symbolic link now leads elsewhere: $real $real_to"
  fi
  cd -P -- "#{real%/*}/" 2> /dev/null && [ "#{PWD%/}" = "#{real%/*}" ] ||
    fail "the directory #{real%/*}/ does not exist or cannot be entered: correct the path, or create the directory first"
}
exists() { [ -e "$1" ] || [ -L "$1" ]; }
must_exist() { exists "$name" || fail "$real does not exist: check the path"; }
must_be_absent() { ! exists "$name" || fail "$real already exists: edit it, or set it aside in an earlier step"; }
must_be_plain() {
  must_exist; [ ! -L "$name" ] && { [ -f "$name" ] || [ -d "$name" ]; } || fail "$real is not a file or a directory"
}
must_have_no_logins() {
  [ -z "$(find "$name" -xdev -name .ssh -print -quit 2> /dev/null)" ] || fail "$real contains SSH keys: name a path below it"
}
must_know_owner() {
  find / -maxdepth 0 -user "#{owner%:*}" -group "#{owner#*:}" > /dev/null 2>&1 || fail "the host has no user and group $owner"
}
reload_units() { case $real in */systemd/*) systemctl daemon-reload 2> /dev/null ;; esac; :; }
`,
});
