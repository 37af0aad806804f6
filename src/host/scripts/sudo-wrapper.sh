# shellcheck shell=bash
# The rules of sudo-rs cannot tell operands from options. There, the access script installs a wrapper that checks the
# grants itself, and a `sudo` in this folder that calls it. A shell function would not reach `timeout` or `xargs`.
if [ -x "/usr/local/sbin/medic-sudo-$EUID.d/sudo" ]; then
  PATH=/usr/local/sbin/medic-sudo-$EUID.d:$PATH
fi
