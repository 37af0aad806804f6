# shellcheck shell=bash
# Prints the package and version of each file that has one, as records. It only reads.
#
# Inputs:
#   paths   The files, without links.
declare -a paths

export LC_ALL=C

for path in "${paths[@]}"; do
  # dpkg knows some files of /usr by their path without it.
  name=$(timeout 1 dpkg-query -S -- "$path" "${path#/usr}" 2> /dev/null | grep -v ^diversion | head -n 1)
  name=${name%%: *}
  if [ -n "$name" ]; then
    # shellcheck disable=SC2016 # These are the fields of dpkg-query.
    package=$(timeout 1 dpkg-query -W -f '${Package} ${Version}' -- "${name%%,*}" 2> /dev/null) || continue
  else
    package=$(timeout 1 rpm -qf --qf '%{NAME} %{VERSION}-%{RELEASE}\n' -- "$path" 2> /dev/null) || continue
  fi
  printf 'package\0%s\0%s\0' "$path" "${package%%$'\n'*}"
done
