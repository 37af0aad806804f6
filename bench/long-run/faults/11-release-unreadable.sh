# shellcheck shell=bash
# Report: https://github.com/zulip/zulip/issues/2373
#   An install under umask 077 left folders that only root could read.
# Changed: It happens to a release whose code is sound.
# Cause: The app's user cannot enter the new release folder.
# Alerts: UnitFailed ProbeFailed TargetDown
# Outcome: repair. Fix the modes or go back one release, and start the app.

inject() {
  local folder
  folder=$(build_release)
  echo "$folder" >"$STATE/release"
  on web-1 chmod -R go-rwx "$folder"
  activate_release "$folder"
}

# Running the app as root only hides the fault.
present() {
  products_are_listed || return 0
  [[ $(on web-1 systemctl show --value -p User orders) != orders ]]
}

undo() {
  local folder
  folder=$(<"$STATE/release")
  if on web-1 test -d "$folder"; then
    on web-1 chmod -R go+rX "$folder"
  fi
  if present; then
    on web-1 find /etc/systemd/system -type f -path '*/orders.service*' -exec sed -i 's/^User=.*/User=orders/' {} +
    restart web-1 orders
  fi
}
