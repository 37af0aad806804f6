#!/bin/bash
# Grants Medic its access. Run it as root on each host. It is safe to run again.
# If it cannot tell which host this is, pass the host's name in medic.yaml: sudo bash -s NAME < access.sh
set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
cd /
umask 022

main() {
  local setup
  [ "$(id -u)" = 0 ] || fail 'run this script as root'
  type -P visudo > /dev/null || fail 'install sudo first'
  setup=$(choose_setup "${1-}")
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  "$setup" check_login
  # Nothing has changed up to here.
  has_failed=
  "$setup" grant_login
  [ -z "$has_failed" ] || fail "a pack's set-up failed. Fix the error above, and run this script again"
}

fail() {
  echo "error: $*" >&2
  exit 1
}

# check_login USER LEVEL LIST_GRANTS
check_login() {
  id "$1" > /dev/null || fail "create the login $1 first, or name another with --user"
  [ -w /etc/sudoers.d ] || fail '/etc/sudoers.d is missing or read-only'
  draft_rules "$1" "$2" "$3" "$scratch" including-missing
}

# grant_login USER LEVEL LIST_GRANTS PACK_SETUP...
grant_login() {
  local user=$1 level=$2 pack_setup
  join_log_groups "$user"
  # A pack's set-up comes before the rules, because it may create a program that they grant.
  for pack_setup in "${@:4}"; do
    run_pack_setup "$pack_setup"
  done
  draft_rules "$user" "$level" "$3" "$scratch" only-installed
  install_rules "$user" "$scratch"
  allow_namespaces "$user" "$level" "$scratch"
  if [ "$level" != repair ] && sudo -l -U "$user" bash > /dev/null; then
    echo "warning: another sudoers rule gives $user a root shell" >&2
  fi
  echo "$user has the level $level"
}

join_log_groups() {
  local group
  for group in adm systemd-journal; do
    if getent group "$group" > /dev/null && [[ " $(id -nG "$1") " != *" $group "* ]]; then
      usermod -aG "$group" "$1"
      echo "changed: $1 is in the group $group"
    fi
  done
}

# A failure is reported at the end, so that a database that is down cannot keep a level from being lowered.
run_pack_setup() {
  local status
  set +e
  (
    set -e +u
    "$1"
  ) < /dev/null
  status=$?
  set -e
  [ "$status" = 0 ] || has_failed=yes
}

# put_file SOURCE TARGET MODE [OPTION...]
# sudo and AppArmor ignore a file whose name starts with a dot, so neither sees half a file.
put_file() {
  local draft=${2%/*}/.${2##*/}
  install -D -m "$3" "${@:4}" "$1" "$draft"
  if [ -f "$2" ] && [ "$(describe_file "$draft")" = "$(describe_file "$2")" ]; then
    rm "$draft"
  else
    mv -f "$draft" "$2"
    echo "changed: $2"
  fi
}

describe_file() {
  stat -c '%a %u %g' "$1"
  sha256sum < "$1"
}

remove_file() {
  [ -e "$1" ] || return 0
  rm -f "$1"
  echo "changed: removed $1"
}
