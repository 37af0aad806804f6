# shellcheck shell=bash
# allow_namespaces USER LEVEL FOLDER
# Without a root shell, Medic confines its queries in a user namespace. Since Ubuntu 24.04, a program needs an AppArmor
# profile to use one. The profile is for a copy of unshare that only the login's group can run.
allow_namespaces() {
  local user=$1 level=$2 draft=$3/profile name original
  name=medic-unshare-$(id -u "$user")
  local program=/usr/local/sbin/$name profile=/etc/apparmor.d/$name
  if [ "$level" = repair ] || ! grep -qsx 1 /proc/sys/kernel/apparmor_restrict_unprivileged_userns; then
    if [ -f "$profile" ]; then
      apparmor_parser --remove "$profile" 2> /dev/null || true
    fi
    remove_file "$program"
    remove_file "$profile"
    return
  fi
  cat > "$draft" << PROFILE
abi <abi/4.0>,
profile $name $program flags=(unconfined) {
  userns,
}
PROFILE
  if original=$(type -P unshare) && apparmor_parser --replace --skip-cache "$draft"; then
    put_file "$draft" "$profile" 644
    put_file "$original" "$program" 750 -g "$(id -g "$user")"
  else
    echo "warning: no AppArmor profile for unshare could be loaded, so reads are not enforced for $user" >&2
  fi
}
