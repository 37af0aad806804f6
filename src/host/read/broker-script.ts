import { quote } from '../../util/quote.js';
import { bash } from '../bash.js';
import { PRIVILEGED_READS } from './privileged-reads.js';

/*
 * How a confined query runs a privileged read. Each program on the list is replaced on the query's PATH by a stub. The
 * stub writes one line to the named pipe `requests`, and the broker, which runs outside the confinement, checks the line
 * against the list and runs it. The broker returns the output and the exit code through three new named pipes.
 *
 * The stub checks the list too, but only to decide where to run the command. The broker trusts nothing that it sends.
 */

/** Defines `is_listed PROGRAM LINE`. Uses the C locale, in which character ranges mean what they say. */
const IS_LISTED = bash`
is_listed() {
  local LC_ALL=C pattern
  case $1 in
${PRIVILEGED_READS.map(({ programs, pattern }) => `    ${programs.join('|')}) pattern=${quote(pattern)} ;;`).join('\n')}
    *) return 1 ;;
  esac
  [[ $2 =~ $pattern ]]
}`;

/**
 * The body of every stub. Each field of a request starts with `=`, so that it may be empty, and a space in a field or an
 * argument is sent as a unit separator. A request must be shorter than 4,096 bytes, so that it is written atomically.
 */
const STUB = bash`
ask() {
  local PATH=$login_path id=$$$RANDOM code
  printf '%s\n' "$id =#{PWD// /$space} =#{TZ// /$space} =#{LC_ALL// /} $name $line" > "$dir/requests" || exit
  until [ -p "$dir/$id.code" ]; do sleep 0.01; done
  cat "$dir/$id.err" >&2 &
  cat "$dir/$id.out"; wait
  read -r code < "$dir/$id.code"; exit $code
}
explain() { echo "medic: this form of $1 is not a privileged read, so it runs without privileges" >&2; }
name=#{0##*/} line=login
if [ "$name" = sudo ]; then
  [ "$1" != -n ] || shift
  case $1 in '' | -*) echo 'medic: a query can use sudo only as sudo -n COMMAND' >&2; exit 1 ;; esac
  name=#{1##*/} line=sudo program=$1; shift
fi
for word; do [[ $word != *[$space$'\n']* ]] || word=; line+=" #{word// /$space}"; done
[ #{#line} -lt 3000 ] && is_listed "$name" "$line" && ask
case $name in cat | grep | head | tail | wc | find | kill) ;; *) explain "$name" ;; esac
exec -a "$name" "$program" "$@"`;

/**
 * Defines two functions, which use the folder `$dir`. `write_stubs` creates a stub for each listed program that the host
 * has, and `serve` runs the broker until it reads the line `stop`. A signal would not do: bash can miss a trapped signal
 * that arrives just before `read` blocks.
 */
export const BROKER_SCRIPT = bash`${IS_LISTED}
space=$'\037'
write_stubs() {
  local name path
  { declare -p dir login_path space; declare -f is_listed; printf '%s\n' ${quote(STUB)}; } > "$dir/stub"
  # Bash reads this file on startup. It sends the builtin kill, and programs that are called by path, to the stubs.
  ! type -P kill > /dev/null || echo 'enable -n kill' > "$dir/aliases"
  for name in sudo ${PRIVILEGED_READS.flatMap(({ programs }) => programs).join(' ')}; do
    type -P $name > /dev/null || continue
    { printf '#!%s -p\nprogram=' "$BASH"; type -P $name; printf '. %q\n' "$dir/stub"; } > "$dir/bin/$name"
    for path in {,/usr}/{,s}bin/$name; do [ ! -x $path ] || echo "$path() { $name \"\$@\"; }"; done
  done >> "$dir/aliases"
  chmod 755 "$dir"/bin/*
}
run_listed() {
  is_listed "$name" "$line" || { echo "medic: this form of $name is not a privileged read" >&2; return 126; }
  set -f; IFS=' '; words=($line)
  set -- "$name"; for word in "#{words[@]:1}"; do set -- "$@" "#{word//$space/ }"; done
  [ "#{words[0]}" = login ] || { within_level "$@" || return; set -- sudo -n "$@"; }
  folder=#{folder#=}; cd -- "#{folder//$space/ }" 2> /dev/null
  [[ ! $zone =~ ^=[A-Za-z0-9_/:+-]+$ ]] || export TZ=#{zone#=}
  [[ ! $locale =~ ^=[A-Za-z0-9_.-]+$ ]] || export LC_ALL=#{locale#=}
  exec "$@"
}
serve() {
  while read -r id folder zone locale name line && [ "$id" != stop ]; do
    [[ $id =~ ^[0-9]+$ ]] && mkfifo -m 644 "$dir/$id".{err,out,code} || continue
    { (run_listed) < /dev/null 2> "$dir/$id.err" > "$dir/$id.out"; echo $? > "$dir/$id.code"; } &
  done
  kill -KILL $(jobs -p); wait
}`;
