import type { Change } from '../../domain/changes/change.js';
import type { ChangeSite } from '../../domain/changes/prepared.js';
import { bash, type ScriptPart } from './frame.js';

type Of<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>;

/** Pads an octal mode to four digits, which is the format in which the scripts report a file's mode. */
export const padMode = (mode: string): string => mode.padStart(4, '0');

/*
 * Bash functions that write a file's content. The new file is written in full in Medic's private folder, moved next to
 * its destination, and then renamed into place. A file that is a mount point, as is common in containers, cannot be
 * replaced and is overwritten instead. `cp -a` ignores a failure to copy extended attributes unless they are named,
 * and never copies the flags that `chattr` sets.
 */
const CONTENT_FUNCTIONS = bash`
state() {
  if [ -f "$name" ] && [ ! -L "$name" ]; then sum=$(sha256sum < "$name") && echo "checksum #{sum:0:16}"
  elif exists "$name"; then echo other; else echo absent; fi
}
install_new() {
  if [ "$1" = -f ] && mountpoint -q "$name" 2> /dev/null; then cat "$dir/new" > "$name" && sync "$name"; return; fi
  staged=./.medic-#{dir##*/}; flags=$(lsattr -d "$name" 2> /dev/null | cut -d ' ' -f 1 | tr -dc AdS)
  mv -T "$dir/new" "$staged" && { [ -z "$flags" ] || chattr "+$flags" "$staged"; } &&
    { sync "$staged" 2> /dev/null; mv -T "$1" "$staged" "$name"; } && [ ! -e "$staged" ] ||
    { rm -f "$staged"; false; }
}
`;

/*
 * With SELinux, a file that is moved keeps its label. A new file therefore takes its directory's label, and then the one
 * that the policy has for its path. The policy is not applied in a directory that was labelled otherwise, such as a
 * container's volume. Without SELinux, these commands do nothing.
 */
const LABEL_FUNCTIONS = bash`
inherit_label() { chcon --reference=. "$1" 2> /dev/null; :; }
restore_label() { ! command -v restorecon > /dev/null || [ -n "$(restorecon -nv "#{real%/*}/" 2>&1)" ] || restorecon "$real"; :; }
`;

export const buildEditPart = ({ edits }: Of<'edit-file'>): ScriptPart => ({
  variables: { olds: edits.map((edit) => edit.old), news: edits.map((edit) => edit.new) },
  functions: `${CONTENT_FUNCTIONS}\n${bash`
check() {
  must_exist; [ -f "$name" ] && [ -r "$name" ] || fail "$real is not a file that Medic can read"
  [ "$(stat -c %s "$name")" -le 1048576 ] || fail "$real is larger than 1 MiB"
  [ "$(stat -c %h "$name")" = 1 ] || fail "$real has several hard links, which an edit would separate"
  [ "$(tr -dc '\000' < "$name" | wc -c)" = 0 ] || fail "$real is not a text file"
  must_have_no_capabilities < <(printf '%s\0' "$name")
  mapfile -t lines < "$name"; replaced=(); added=
  for i in "#{!olds[@]}"; do
    if [ -z "#{olds[i]}" ]; then added+=#{news[i]}$'\n'; continue; fi
    mapfile -t old < <(printf '%s\n' "#{olds[i]}"); count=0
    for ((n = 0; n + #{#old[@]} <= #{#lines[@]}; n++)); do
      for k in "#{!old[@]}"; do [ "#{lines[n + k]}" = "#{old[k]}" ] || continue 2; done
      count=$((count + 1)); at=$n
    done
    [ $count != 0 ] || fail "the old text of edit $((i + 1)) is not in $real: copy whole lines exactly, with their indentation"
    [ $count = 1 ] || fail "the old text of edit $((i + 1)) occurs $count times in $real: add a neighbouring line to both texts"
    for k in "#{!old[@]}"; do
      [ -z "#{replaced[at + k]+set}" ] || fail "edit $((i + 1)) overlaps another edit: merge them"
      replaced[at + k]=
    done
    replaced[at]=#{news[i]:+#{news[i]}$'\n'}; report line "$i $((at + 1))"
  done
}
render() {
  text=
  for n in "#{!lines[@]}"; do text+=#{replaced[n]-#{lines[n]}$'\n'}; done
  [ -n "$added" ] || [ -z "$(tail -c 1 "$name")" ] || text=#{text%$'\n'}
  printf %s "$text$added"
}
write() {
  rm -f "$dir/new"; cp -a --preserve=xattr "$name" "$dir/new" && [ ! -L "$dir/new" ] && chmod u+w "$dir/new" && cat > "$dir/new" &&
    chmod --reference="$name" "$dir/new" || return
  [ "$(stat -c %u:%g "$name")" = "$(stat -c %u:%g "$dir/new")" ] || fail "the owner of $real cannot be kept without sudo"
}
save() { cp -a "$name" "$dir/prior"; }
apply() { render | write && install_new -f; }
revert() { write < "$dir/prior" && touch -r "$dir/prior" "$dir/new" && install_new -f && reload_units; }
`}`,
});

/** The file is recognised by its checksum, because rolling the step back and making it again replaces its inode. */
export function buildRestorePart({ restored }: ChangeSite): ScriptPart {
  const { from = '', pieces = [], sizeBytes = 0, owner = '', mode = '' } = restored ?? {};
  const recipe = pieces
    .map((piece) =>
      typeof piece === 'string' ? `+${piece}` : `${piece.start} ${piece.count} ${piece.isCrlf ? 'crlf' : ''}`,
    )
    .join('\n');
  return {
    variables: { from, recipe, size: String(sizeBytes), owner, mode },
    functions: `${CONTENT_FUNCTIONS}\n${LABEL_FUNCTIONS}\n${bash`
check() {
  [ "$(state)" = "$from" ] || fail "$real has changed since it was compared"
  must_know_owner; lines=(); exists "$name" || return 0
  [ "$(stat -c %h "$name")" = 1 ] || fail "$real has several hard links, which the step would separate"
  must_have_no_capabilities < <(printf '%s\0' "$name"); mapfile -t lines < "$name"
}
render() {
  local piece line cr=$'\r' text=
  while IFS= read -r piece; do
    case $piece in
      +*) text+=#{piece:1}$'\n' ;;
      ?*) set -- $piece; for line in "#{lines[@]:$1:$2}"; do text+=#{line%"$cr"}#{3:+$cr}$'\n'; done ;;
    esac
  done < <(printf '%s\n' "$recipe")
  printf %s "#{text:0:size}"
}
copy() { rm -f "$2"; cp -a --preserve=xattr "$1" "$2" && [ ! -L "$2" ]; }
fill() { render > "$dir/new" && chown "$owner" "$dir/new" && chmod "$mode" "$dir/new"; }
save() { ! exists "$name" || copy "$name" "$dir/prior"; }
apply() {
  if [ "$from" = absent ]; then fill && inherit_label "$dir/new" && install_new -n && restore_label
  else copy "$name" "$dir/new" && chmod u+w "$dir/new" && fill && install_new -f; fi
}
revert() {
  if [ "$from" != absent ]; then copy "$dir/prior" "$dir/new" && install_new -f
  else { [ -s "$dir/after" ] || cmp -s "$name" <(render); } && rm -f "$name"; fi && reload_units
}
`}`,
  };
}

export const buildCreateFilePart = ({ content, owner, mode }: Of<'create-file'>): ScriptPart => ({
  variables: { content, owner, mode: padMode(mode) },
  functions: `${CONTENT_FUNCTIONS}\n${LABEL_FUNCTIONS}\n${bash`
check() { must_be_absent; must_know_owner; }
apply() {
  printf %s "$content" > "$dir/new" && chown "$owner" "$dir/new" && chmod "$mode" "$dir/new" &&
    inherit_label "$dir/new" && install_new -n && restore_label
}
revert() { { [ -s "$dir/after" ] || cmp -s "$name" <(printf %s "$content"); } && rm -f "$name" && reload_units; }
`}`,
});

export const buildCreateDirectoryPart = ({ owner, mode }: Of<'create-directory'>): ScriptPart => ({
  variables: { owner, mode: padMode(mode) },
  functions: `${LABEL_FUNCTIONS}\n${bash`
state() { if exists "$name"; then stat -c %F "$name"; else echo absent; fi; }
check() { must_be_absent; must_know_owner; }
apply() { mkdir "$name" && cd -P "$name" && [ "$PWD" = "$real" ] && chown "$owner" . && chmod "0$mode" . && restore_label; }
revert() { rmdir "$name"; }
`}`,
});

export const SYMLINK_PART: ScriptPart = {
  variables: {},
  functions: bash`
resolve_to() { case $to in /*) resolve "$to" yes ;; *) resolve "#{real%/*}/$to" yes ;; esac; }
state() { if [ -L "$name" ]; then readlink "$name" | tr -d '\000-\037'; echo; elif exists "$name"; then echo other; else echo absent; fi; }
check() { [ -L "$name" ] || ! exists "$name" || fail "$real is not a symbolic link: set it aside in an earlier step"; }
save() { [ ! -L "$name" ] || cp -a "$name" "$dir/prior"; }
swap() { mv -fT "./.medic-#{dir##*/}" "$name" || { rm -f "./.medic-#{dir##*/}"; false; }; }
apply() { ln -sT -- "$to" "./.medic-#{dir##*/}" && swap; }
revert() { if [ -L "$dir/prior" ]; then cp -aT "$dir/prior" "./.medic-#{dir##*/}" && swap; else rm -f "$name"; fi && reload_units; }
`,
};
