import { quote } from '../util/quote.js';
import { bash } from './bash.js';
import { runAndCollect } from './collect.js';
import type { Host } from './host.js';

/**
 * Defines the shell function `sudo_allows COMMAND...`, which tests whether a command would run without a password. It
 * does not run it. `sudo -n -l COMMAND` is not enough: once any rule has NOPASSWD, it also succeeds for the rules that ask
 * for a password. Of the rules that match, the last applies.
 */
export const SUDO_ALLOWS = bash`sudo_allows() {
  local full rules line rule asks result=0
  full=$(sudo -n -l "$@" 2> /dev/null) || return
  rules=$(LC_ALL=C COLUMNS=100000 sudo -n -l 2> /dev/null)
  [[ $(id -u) != 0 && $rules != *'!authenticate'* ]] || return 0
  while read -r line; do
    [[ $line =~ ^\([^:\)]*(root|ALL) ]] || continue
    asks=1 line=#{line#*) }
    while read -r rule; do
      while [[ $rule =~ ^([A-Z_]+):\ (.*) ]]; do
        case #{BASH_REMATCH[1]} in NOPASSWD) asks=0 ;; PASSWD) asks=1 ;; esac
        rule=#{BASH_REMATCH[2]}
      done
      [[ $rule == ALL || #{full#/usr} == #{rule#/usr} || #{full%% *} -ef $rule ]] && result=$asks
    done <<< "#{line//, /$'\n'}"
  done <<< "$rules"
  return $result
}`;

/*
 * sudo refuses a command in silence, or asks for a password if the user has no rule without one. With `listpw=always`
 * it asks anyway, which `sudo -v` tells apart. Any other error, such as a missing program, says nothing about the rules.
 * sudo-rs is silent about a missing program too. Each rule that it cannot parse adds a warning of three lines.
 */
const ASK = bash`ask() {
  local said
  [ "$(id -u)" != 0 ] || { echo root; return; }
  type -P sudo > /dev/null || { echo denied; return; }
  if said=$(LC_ALL=C sudo -n -l "$@" 2>&1); then
    [[ $1 = -* ]] || sudo_allows "$@" && echo allowed || echo denied
    return
  fi
  case $(grep -v 'unable to resolve host' <<< "$said" | sed '/^[^ ]*:[0-9]*:[0-9]*: /,+2d') in
    '') is_missing_for_sudo_rs "$1" && echo unknown || echo denied ;;
    *'not allowed'* | *'may not run'* | *'afraid I can'*) echo denied ;;
    *'password is required' | *'authentication is required') command sudo -n -v 2> /dev/null && echo unknown || echo denied ;;
    *) echo unknown ;;
  esac
}
is_missing_for_sudo_rs() {
  local PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
  [[ $1 != -* ]] && ! type -P "$1" > /dev/null && [[ $(command sudo --version 2>&1) = sudo-rs* ]]
}`;

interface SudoAnswers {
  readonly isRoot: boolean;
  readonly answers: readonly ('allowed' | 'denied' | 'unknown')[];
}

/** Asks a host whether sudo would run each command without a password. It runs none of them. */
export async function askSudo(
  host: Host,
  commands: readonly (readonly string[])[],
  signal?: AbortSignal,
): Promise<SudoAnswers> {
  const questions = commands.map((words, at) => `echo "${at} $(ask ${words.map(quote).join(' ')})"`);
  const command = [SUDO_ALLOWS, ASK, ...questions].join('\n');
  const request = { command, timeoutMs: 10_000, maxBytes: 64 * 1024, canShareConnection: true };
  const lines = (await runAndCollect(host, request, signal)).output.split('\n');
  const isRoot = lines.includes('0 root');
  const find = (at: number) => (['allowed', 'denied'] as const).find((answer) => lines.includes(`${at} ${answer}`));
  return { isRoot, answers: commands.map((_, at) => (isRoot ? 'allowed' : (find(at) ?? 'unknown'))) };
}
