# shellcheck shell=bash
# sudo_allows COMMAND...
# Tests whether a command would run without a password. It does not run it. "sudo -n -l COMMAND" is not enough: once any
# rule has NOPASSWD, it also succeeds for the rules that ask for a password. Of the rules that match, the last applies.
sudo_allows() {
  local full rules line rule asks result=0 runs_as_root='^\([^:)]*(root|ALL)' tagged='^([A-Z_]+): (.*)'
  full=$(sudo -n -l "$@" 2> /dev/null) || return
  rules=$(LC_ALL=C COLUMNS=100000 sudo -n -l 2> /dev/null)
  if [[ $(id -u) = 0 || $rules = *'!authenticate'* ]]; then
    return 0
  fi
  while read -r line; do
    [[ $line =~ $runs_as_root ]] || continue
    asks=1
    line=${line#*) }
    while read -r rule; do
      while [[ $rule =~ $tagged ]]; do
        case ${BASH_REMATCH[1]} in
          NOPASSWD) asks=0 ;;
          PASSWD) asks=1 ;;
        esac
        rule=${BASH_REMATCH[2]}
      done
      # A rule is a pattern.
      # shellcheck disable=SC2053
      if [[ $rule == ALL || ${full#/usr} == ${rule#/usr} || ${full%% *} -ef $rule ]]; then
        result=$asks
      fi
    done <<< "${line//, /$'\n'}"
  done <<< "$rules"
  return "$result"
}
