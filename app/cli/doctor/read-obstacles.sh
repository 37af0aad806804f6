# shellcheck shell=bash
# Prints what can keep a host from enforcing reads: missing programs, and the settings that restrict user namespaces.
PATH=$PATH:/usr/sbin:/sbin

for program in unshare setpriv mount; do
  if ! type -P "$program" > /dev/null; then
    echo "missing $program"
  fi
done

# Root needs no user namespace.
if [ "$(id -u)" != 0 ]; then
  grep -sH . /proc/sys/kernel/{apparmor_restrict_unprivileged_userns,unprivileged_userns_clone}
  grep -sH . /proc/sys/user/max_user_namespaces
fi
