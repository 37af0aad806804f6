# shellcheck shell=bash
# With SELinux, a file that is moved keeps its label. A new file therefore takes its directory's label, and then the one
# that the policy has for its path. Without SELinux, these functions do nothing. They never fail.
#
# From path.sh: real
declare -g real

# Gives $1 the label of the working directory.
inherit_label() {
  chcon --reference=. "$1" 2> /dev/null
  return 0
}

# Applies the policy's label, except in a directory that was labelled otherwise, such as a container's volume.
restore_label() {
  if command -v restorecon > /dev/null && [ -z "$(restorecon -nv "${real%/*}/" 2>&1)" ]; then
    restorecon "$real"
  fi
  return 0
}
