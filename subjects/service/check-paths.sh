# shellcheck shell=bash
# Tests a node's paths and the login user. It numbers the tests from 0, and prints `failed NUMBER` for each that fails.
#
# Inputs, in the order of the tests:
#   files        Must be readable files.
#   data_dirs    Must exist. The login user need not be able to see them.
#   needs_root   Set if the login user must be root.
declare -a files data_dirs
declare needs_root

number=0

# Runs a command as the next test.
check() {
  if ! "$@"; then
    echo "failed $number"
  fi
  number=$((number + 1))
}

is_readable_file() {
  [[ -f $1 && -r $1 ]]
}

# `test -e` also fails for a path inside a directory that the user cannot enter.
may_exist() {
  [[ $(LC_ALL=C ls -d "$1" 2>&1) != *'No such file'* ]]
}

for file in "${files[@]}"; do
  check is_readable_file "$file"
done
for directory in "${data_dirs[@]}"; do
  check may_exist "$directory"
done
if [ -n "$needs_root" ]; then
  check test "$(id -u)" = 0
fi
