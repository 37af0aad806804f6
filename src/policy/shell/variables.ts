import type { Refusal } from './text.js';

/** These change what later commands run, load or connect to. After `PATH=/tmp`, `cat` could be any program. */
const UNSAFE_VARIABLES = [
  /^(PATH|HOME|SHELL|ENV|BASH_.*|BASHOPTS|SHELLOPTS|PS[0-4]|PROMPT_COMMAND|CDPATH|EXECIGNORE|FPATH|IGNOREEOF)$/,
  /^(LD_.*|DYLD_.*|GCONV_PATH|LOCPATH|NLSPATH|TEXTDOMAIN.*|TERMINFO.*|MALLOC_.*|GLIBC_.*|HOSTALIASES|LOCALDOMAIN|RES_OPTIONS)$/,
  /^(PYTHON.*|PERL.*|RUBY.*|NODE_.*|JAVA_.*|_JAVA_.*|JDK_.*|GO.*|LUA_.*|AWK.*|GAWK.*|POSIXLY_CORRECT)$/,
  /^(EDITOR|VISUAL|BROWSER|.*PAGER|LESS.*|MORE|GREP_.*|GIT_.*|SSH_.*|RSYNC_.*|DOCKER_.*|KUBE.*|CURL_.*|WGET.*|XDG_.*|TMPDIR|TAR_.*|GZIP|JQ_.*)$/,
  /^(MEDIC_.*|TEMPORAL_.*|ANTHROPIC_.*|.*_proxy|.*_PROXY)$/,
];

/** Variables that are safe to set for a command, because they change only its output format. */
const FORMATTING_VARIABLES = /^(LANG|LANGUAGE|LC_[A-Z]+|TZ|COLUMNS|LINES|TERM|NO_COLOR|IFS|ETCDCTL_API)$/;

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** Refuses an assignment unless its only effect is to change what `$name` expands to. */
export function checkVariableName(name: string): Refusal | null {
  if (!NAME.test(name)) return refuse(`\`${name}\` is not a plain variable name, and bash would evaluate it`);
  if (!UNSAFE_VARIABLES.some((pattern) => pattern.test(name))) return null;
  return refuse(`the command sets ${name}, which controls what other commands run or load`);
}

export const isFormattingVariable = (name: string): boolean => FORMATTING_VARIABLES.test(name);

/** Variables that never contain secrets: the shell's own, and those that identify the user and host. */
const PUBLIC_VARIABLES =
  /^(HOME|USER|LOGNAME|HOSTNAME|HOSTTYPE|OSTYPE|MACHTYPE|PWD|OLDPWD|PATH|SHELL|SHLVL|LANG|LANGUAGE|LC_\w+|TZ|TERM|COLUMNS|LINES|RANDOM|SECONDS|EPOCH\w+|PPID|UID|EUID|GROUPS|BASHPID|BASH_VERSION|LINENO|IFS|REPLY|PIPESTATUS|OPTARG|OPTIND|TMPDIR|[\d?$!#@*_-]+)$/;

/** A command line may print such a variable even if its value is inherited from the environment. */
export const isPublicVariable = (name: string): boolean => PUBLIC_VARIABLES.test(name);

const refuse = (reason: string): Refusal => ({ code: 'MEDIC_POLICY_DYNAMIC_COMMAND', reason });
