import { bash, type ScriptPart } from './frame.js';

/**
 * The script part that moves a file. A destination must be on the same file system. If no destination is given, the
 * file is moved to Medic's folder, which may be on another file system. This can free space on a full volume.
 *
 * Between two mounts, a move is a copy followed by a deletion. `mv` would silently drop whatever it cannot copy, so the
 * script refuses a file that a copy would not bring back whole.
 */
export const MOVE_PART: ScriptPart = {
  variables: {},
  functions: bash`
kind() { if [ -L "$1" ]; then echo link; elif [ -d "$1" ]; then echo directory; elif [ -e "$1" ]; then echo file; else echo absent; fi; }
state() {
  ! exists "$name" || is_remembered "$name" || printf 'another '
  echo "$(kind "$name"), destination $(kind "#{judged_to:-#{real_to:-$dir/kept}}")"
}
find_mount() {
  local point best=
  for point in "#{points[@]}"; do [[ $1 != "$point"/* || #{#point} -lt #{#best} ]] || best=$point; done; echo "$best"
}
is_copied() { [ "$(find_mount "$real")" != "$(find_mount "#{real_to:-$dir/kept}")" ]; }
must_survive_copy() {
  [ -z "$(find "$name" ! -type d -links +1 -printf '%i %n\n' | list_shared_inodes)" ] ||
    fail "$real has hard links elsewhere, which a move to another mount would separate: give a destination beside it"
  [ -z "$(find "$name" \( -type f -o -type d \) -exec lsattr -d {} + 2> /dev/null | cut -d ' ' -f 1 | tr -dc AdS)" ] ||
    fail "$real has chattr flags, which a move to another mount would lose: give a destination beside it"
  [ $UID = 0 ] || for who in $(find "$name" -printf '%U:%G\n' | sort -u); do
    [[ $who = $UID:* && " $(id -G) " = *" #{who#*:} "* ]] || fail "the owner of $real cannot be kept without sudo: give a destination beside it"
  done
}
check() {
  must_exist; must_have_no_logins
  for point in "#{points[@]}"; do [[ $point/ != "$real"/* ]] || fail "$point is a mount point"; done
  if [ -n "$to" ]; then
    ! exists "$real_to" || fail "$real_to already exists, and a move never replaces anything: set it aside in an earlier step"
    [ -d "#{real_to%/*}/" ] || fail "the directory #{real_to%/*}/ does not exist: create it in an earlier step"
    [ "$(stat -c %d .)" = "$(stat -c %d "#{real_to%/*}/")" ] || fail "$real_to is on another file system: omit the destination to set it aside"
    for one in "#{data[@]}"; do
      while IFS= read -r -d '' place; do
        [[ $one/ != "$place"/* ]] || [ "$(kind "$name")" = directory ] || fail "only a directory may take the place of $one"
      done < <(printf '%s\0' "$real_to"; list_mounted "$real_to")
    done
  else
    home=$dir; until [ -d "$home/" ]; do home=#{home%/*}; done
    [ "$(stat -c %d .)" = "$(stat -c %d "$home/")" ] ||
      (( $(du -sk "$name" | cut -f 1) * 2 < $(stat -f -c '%a * %S / 1024' "$home/") )) ||
      fail "$real would take more than half of the free space in $home, where Medic keeps it"
  fi
  ! is_copied || must_survive_copy
}
rename() { mv -nT -- "$1" "$2" && ! exists "$1"; }
transfer() {
  is_copied || { rename "$1" "$2"; return; }
  staged=#{2%/*}/.medic-#{dir##*/}
  cp -aT --preserve=xattr -- "$1" "$staged" && rename "$staged" "$2" || { rm -rf -- "$staged"; return 1; }
  rm -rf --one-file-system -- "$1"
}
save() { remember "$name"; }
apply() { transfer "$name" "#{judged_to:-$dir/kept}" && remember "#{judged_to:-$dir/kept}"; }
revert() {
  if [ -z "$to" ] && exists "$name"; then
    must_be_remembered "$name"; { [ ! -d "$name" ] || cp -anT "$dir/kept" "$name"; } && mv "$dir/kept" "$dir/copy"; return
  fi
  [ -z "$to" ] || [ "$real_to" = "$judged_to" ] || fail "$to now leads elsewhere"
  must_be_remembered "#{judged_to:-$dir/kept}" "#{judged_to:-$dir/kept}"
  transfer "#{judged_to:-$dir/kept}" "$name" && remember "$name" && reload_units
}
`,
};
