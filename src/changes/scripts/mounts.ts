import type { Change } from '../../domain/changes/change.js';
import { bash, type ScriptPart } from './frame.js';

const STATE = bash`
column() { findmnt -rn -o "TARGET,$1" -T "$real" | tail -n 1 | cut -d ' ' -f 2-; }
state() { if mountpoint -q "$real"; then column SOURCE,FSTYPE,OPTIONS; else echo "not mounted"; fi; }
must_be_mounted() { mountpoint -q "$real" || fail "$real is not a mount point: name the mount point itself"; }
`;

const OPERATIONS = {
  mount: bash`
check() {
  must_exist; ! mountpoint -q "$real" || fail "$real is already mounted"
  findmnt --fstab "$path" > /dev/null || fail "/etc/fstab has no entry for $path"
  for one in "#{data[@]}"; do
    while IFS= read -r -d '' place; do
      [[ $one/ != "$place"/* ]] || [ -z "$(ls -A "$one" 2> /dev/null)" ] || fail "the mount would hide the data in $one"
    done < <(printf '%s\0' "$real"; list_mounted "$real")
  done
}
apply() { mount --target "$path"; }
revert() { umount "$real"; }
`,
  // Before it is unmounted, the file system is bind-mounted under /run/medic-mounts to keep it alive. The rollback can
  // then restore even a file system that exists only in memory, such as a tmpfs.
  unmount: bash`
check() { must_be_mounted; }
apply() {
  kept=/run/medic-mounts/#{dir##*/}; mkdir -p "#{kept%/*}"
  if [ -d "$real" ]; then mkdir "$kept"; else : > "$kept"; fi
  mount --bind "$real" "$kept" && { umount "$real" || { umount "$kept"; false; }; }
}
revert() { kept=/run/medic-mounts/#{dir##*/}; mount --bind "$kept" "$real" && umount "$kept" && rm -d "$kept"; }
`,
  // Without `bind`, a remount also affects every other mount of the same file system.
  remount: bash`
check() {
  must_be_mounted; current=,$(column OPTIONS),; back=; scope=bind,
  for option in #{options//,/ }; do
    case $option in
      rw | ro) back+=,#{current:1:2}; [[ $(column FS-OPTIONS) = rw* ]] || scope= ;;
      exec | noexec) [[ $current = *,noexec,* ]] && back+=,noexec || back+=,exec ;;
      *) [[ $current =~ ,#{option%=*}=[^,]* ]] || fail "$real has no option #{option%=*} to restore"; back+=$BASH_REMATCH; scope= ;;
    esac
  done
  flags=$(column VFS-OPTIONS)
}
save() { echo "$scope$flags$back" > "$dir/options"; }
apply() { mount -o "remount,$scope$flags,$options" "$real"; }
revert() { mount -o "remount,$(< "$dir/options")" "$real"; }
`,
} as const;

export const buildMountPart = ({ operation, options = '' }: Extract<Change, { kind: 'mount' }>): ScriptPart => ({
  variables: { options },
  functions: `${STATE}\n${OPERATIONS[operation]}`,
});
