/**
 * A pattern for one kind of secret. Group 1 is the prefix to keep, and group 2 is the secret. Any text after the secret
 * is kept too. `hint` is a cheap pre-check that skips an expensive pattern on text that cannot match.
 *
 * The rules are deliberately narrow, because diagnosis depends on IDs, hashes, hex keys and addresses. A broad rule
 * would mask those too, for example one that matches any high-entropy string, or any value of `-u` (which is the URL in
 * pd-ctl).
 */
export interface RedactionRule {
  readonly kind: string;
  readonly hint?: RegExp;
  readonly pattern: RegExp;
}

/**
 * Patterns for a secret's value. `QUOTED` matches a value in plain or escaped quotes. `UNQUOTED` matches up to the next
 * whitespace, quote, `&` or closing bracket.
 */
const QUOTED = String.raw`(?<=\\")[^"\\\r\n]+(?=\\")|(?<=")(?:[^"\\\r\n]|\\.)+(?=")|(?<=')[^'\r\n]+(?=')`;
const UNQUOTED = String.raw`(?:\\(?!["'])|[^\s"'&\]})\\])+`;
/** Prevents the masking of values that are clearly not secrets: variable references, empty values and booleans. */
const NOT_PLACEHOLDER = String.raw`(?!\[redacted\]|\$\{?\w+\}?(?:[\s"']|$)|(?:null|nil|none|true|false|undefined)\b|\*+(?:[\s"',]|$)|[{[](?:[\s"'}\]{[]|$))`;
/** One word of a command line, quotes included. */
const SHELL_WORD = String.raw`(?:'[^'\n]*'|"(?:[^"\\\n]|\\.)*"|\\.|[^\s'"\\|;&()<>])+`;

/**
 * Key names whose value is always a secret. The bare name `token` is excluded, because TiKV logs numbered event tokens.
 * PD's `initial-cluster-token` is also excluded, because it is public.
 */
const SECRET_KEY_NAMES = [
  'pass(?:word|wd|phrase)',
  '(?:mysql|db|user)_?pwd',
  'secret(?:[_-]?(?:access[_-]?)?key)?',
  'api[_-]?key',
  'access[_-]?key',
  'private[_-]?key',
  '(?<!cluster)[_-]token',
  'credentials?',
].join('|');
const ASSIGNMENT = String.raw`\\?["']?\s{0,8}(?::=|=>|==|=|:)\s{0,8}\\?["']?`;

export const RULES: readonly RedactionRule[] = [
  {
    kind: 'private key, complete or with its end truncated',
    hint: /PRIVATE KEY/,
    pattern:
      /()(-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----[\s\S]*?(?:-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----|$))/g,
  },
  {
    kind: 'private key with its beginning truncated',
    hint: /PRIVATE KEY/,
    pattern: /()((?:[A-Za-z0-9+/=]{1,76}\r?\n){0,100}-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----)/g,
  },
  {
    kind: 'authorization header',
    pattern:
      /(\bauthorization\\?["']?\s{0,8}[:=]\s{0,8}\\?["']?(?:basic|bearer|token|digest|negotiate|apikey|aws4-hmac-sha256)\s{1,8})(?!\[redacted\])([^\s"'\\]+)/gi,
  },
  {
    kind: 'authorization header without a scheme',
    pattern: /(\bauthorization\\?["']?\s{0,8}[:=]\s{0,8}\\?["']?)((?=[^\s"'\\]{0,80}\d)[^\s"'\\]{16,})/gi,
  },
  { kind: 'bearer token', pattern: /(\bbearer\s{1,8})((?=[\w.~+/=-]{0,200}\d)[\w.~+/=-]{16,})/gi },
  { kind: 'JSON web token', pattern: /(\b)(eyJ[\w-]{8,}(?:\.[\w-]*){2,4})/g },
  { kind: 'Anthropic or OpenAI key', pattern: /(\b)(sk-(?:ant-[\w-]{16,}|(?:proj-)?[A-Za-z0-9]{32,}))/g },
  { kind: 'GitHub token', pattern: /(\b)(gh[pousr]_[A-Za-z0-9]{30,}|github_pat_\w{30,})/g },
  { kind: 'Slack token', pattern: /(\b)(x(?:ox[abeoprs]|app)-[A-Za-z0-9-]{10,})/g },
  { kind: 'Slack webhook', pattern: /(\bhooks\.slack\.com\/(?:services|workflows)\/)([\w/-]+)/g },
  {
    kind: 'password in a URL',
    hint: /@/,
    pattern: /(\b[a-z][a-z0-9+.-]{1,20}:\/\/[^\s:@/?#'"]{0,100}:)(?!\[redacted\]@)([^\s/?#'"<>]+)(?=@)/gi,
  },
  {
    kind: 'password in a Go MySQL address',
    hint: /@(?:tcp|unix)\(/,
    pattern: /(\b[\w.-]{1,64}:)(?!\[redacted\]@)([^\s@'"]+)(?=@(?:tcp|unix)\()/g,
  },
  {
    kind: 'named secret',
    pattern: new RegExp(`((?:${SECRET_KEY_NAMES})${ASSIGNMENT})${NOT_PLACEHOLDER}(${QUOTED}|${UNQUOTED})`, 'gi'),
  },
  {
    kind: 'named token with a long value',
    pattern: new RegExp(`(\\btoken${ASSIGNMENT})((?=[\\w.~+/=-]{0,200}\\d)[\\w.~+/=-]{20,})`, 'gi'),
  },
  {
    kind: 'secret option',
    pattern: new RegExp(
      String.raw`(--(?:[a-z]{1,20}-){0,3}(?:password|passwd|passphrase|secret|token|api-key)\s{1,8})(?![-<\[])(${SHELL_WORD})`,
      'gi',
    ),
  },
  {
    kind: '-pSECRET option of MySQL clients',
    hint: /(?:mysql|mariadb|mycli)/,
    pattern: new RegExp(
      String.raw`((?:^|[\s/'"(])(?:mysql\w{0,12}|mariadb[\w-]{0,12}|mycli)\s(?:[^\n|;&]{0,400}?\s)?-p)(?!\[redacted\])(${SHELL_WORD})`,
      'gm',
    ),
  },
  {
    kind: 'password in curl -u or etcdctl --user',
    hint: /curl|etcdctl/,
    pattern:
      /((?:^|[\s/'"(])(?:curl|etcdctl)\s(?:[^\n|;&]{0,400}?\s)?(?:-[A-Za-z]{0,6}u ?|--user[ =])["']?[^\s:'"/]{1,100}:)(?!\[redacted\]|\/\/)([^\s'"|;&]+)/gm,
  },
  {
    kind: 'password passed to redis-cli or sshpass',
    hint: /redis-cli|sshpass/,
    pattern: new RegExp(
      String.raw`((?:^|[\s/'"(])(?:redis-cli\s(?:[^\n|;&]{0,400}?\s)?-a\s{1,8}|sshpass\s{1,8}-p\s{0,8}))(?!\[redacted\])(${SHELL_WORD})`,
      'gm',
    ),
  },
];
