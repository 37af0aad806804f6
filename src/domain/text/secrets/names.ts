/**
 * What a name says about its value.
 *
 * - `password`: a secret that a person may have chosen, so it can look like anything.
 * - `secret`: a key or token, unless the value is the path or URL at which one is kept.
 * - `ambiguous`: a secret in a configuration file or an option, but often something else in a log, like `token`.
 * - `possible`: a secret only if the value looks generated, like `STRIPE_KEY` or `PASSWORD_ADMIN`.
 */
export type NameKind = 'password' | 'secret' | 'ambiguous' | 'possible';

/** Matches part of every name that `classifyName` accepts. */
export const SECRET_WORD = /pass|pw|secret|token|key|auth|cred|salt|psk|cookie|bearer|jwt|encrypt|dockerconfig/gi;

export const anyOf = (words: string): string => `(?:${words.trim().split(/\s+/).join('|')})`;

/** Endings that do not change what a name means, as in `SECRET_KEY_BASE` and `client-key-data`. */
const QUALIFIERS = new RegExp(
  `(?:_?\\d+|_${anyOf('base b64 base64 data value hash hex sha plain plaintext string old new prod production')})$`,
);

/** Names that describe or locate a secret, or that use one of its words in another sense. */
const NOT_SECRET = new RegExp(
  [
    `_${anyOf(`file files filename path dir directory location name names id ids ref url uri endpoint type types format
      encryption algorithm method methods mode policy plugin provider class handler command cmd query prefix header field
      version length size count ttl timeout user username host mechanism arn fingerprint error period`)}$`,
    `(?:^|_)${anyOf('proxy fastcgi uwsgi scgi grpc memcached first second single multi by')}_pass$`,
    `(?:^|_)${anyOf('no ask skip use using has needs with')}_?(?:pass(?:word|wd)?|masterauth)$`,
    `(?:^|_)${anyOf('cluster initial page continuation max')}_token$`,
    `(?:^|_)${anyOf(`start end min max first last next prev smallest largest split seek region raw row primary foreign
      partition sort cache lock idempotency dedup public pub host topology`)}_?key$`,
    '^(?:old_?pwd|(?:load|import|condition)_credential)$',
  ].join('|'),
);

const PASSWORD = new RegExp(
  `(?:pass_?(?:words?|wort|wd|phrase|code)|pwd|(?:^|_)${anyOf('require db key store root admin bind user ssh smtp')}pass|_pass|` +
    `(?:_|bind|root|db)pw|authtok|(?:master|primary|rediscli_)auth)$`,
);

const SECRET = new RegExp(
  `(?:secret|.token|credentials?|psk|dockerconfigjson|(?:erlang_|^set)cookie|oauth2_bearer|(?:^|_)des_key|api_?keys|${anyOf(`secret api access private priv encryption encrypt master signing
    license licence auth account app application client shared preshared hmac jwt session service storage integration unseal`)}_?key)$`,
);

const POSSIBLE =
  /password|passwd|secret|^(?:encrypt|jwt)$|(?:^|_)(?:keys?$|(?:api|access)_key_|(?:token|auth|creds|salt|cookie|pw)(?:_|$))/;

/** Fields that refer to a Kubernetes Secret by its name. */
const SECRET_REFERENCE =
  /(?:existing\w{0,30}|pull|tls|cert|certificate|credentials|password|external|sealed|k8s|kubernetes|io\W?auth)[ _.-]?secrets?$/i;

/** Checks whether a value has the form of a name such as `db-tls-7f9c8d5b6` or `shop/db`. */
export const isObjectName = (value: string): boolean =>
  /^(?![a-f]{8}-)[a-z]{1,20}\d?(?:[./_-][a-z\d]{1,14}){0,12}$/.test(value);

/** Classifies a name in any style, such as `dbPassword`, `DB_PASS` or `ssl.keystore.password`. */
export function classifyName(name: string): NameKind | null {
  const snakeCase = name
    .slice(-100)
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/[^A-Za-z\d]+/g, '_')
    .replace(/^_|_$/g, '')
    .toLowerCase();
  const words = snakeCase.replace(QUALIFIERS, '').replace(QUALIFIERS, '').replace(QUALIFIERS, '');
  // Vault's `secret_id` is a credential, and elsewhere it names one.
  if (NOT_SECRET.test(words)) return words.endsWith('secret_id') ? 'possible' : null;
  if (PASSWORD.test(words)) return 'password';
  if (SECRET.test(words) || name.endsWith('_AUTH')) return 'secret';
  if (words === 'token' || words === 'pass') return 'ambiguous';
  return POSSIBLE.test(words) ? 'possible' : null;
}

/** A longer value is not examined for signs that it is harmless. This keeps the time linear. */
const MAX_HARMLESS_LENGTH = 300;
const MAX_JUDGED_LENGTH = 100_000;

/** Matches a variable, or what documentation and other programs print instead of a secret. */
export const PLACEHOLDER =
  /^(?:(?:(?:YOUR|NEW|OLD|THE)_(?:[A-Z]{1,12}_){0,2})?(?:PASSWORD|TOKEN|API_KEY)(?:_HERE)?|[[{](?:password|token|secret|hidden|REDACTED|FILTERED)[\]}]|x{3,40}|X{3,40}|•+|&lt;[\w -]+&gt;|\.{3}|\$\{[\w.]+(?::?-|:?\?[^}]*)?\}|\$(?:[A-Z_][A-Z\d_]*|[a-z]+_[a-z_]+|\d)|%\w|%\(\w+\)s|["']?<[\w -]+>["']?|\*+|…)$/;
const SWITCH = new RegExp(
  `^${anyOf('null nil none true false undefined yes no on off unset enabled disabled required optional ~ - 0 1')}$|^(?:''|[|>][+-]?)$`,
  'i',
);
const LOCATION =
  /^(?:(?:~|\.{1,2}|\$\{?\w+\}?|file:\/*)?\/[\w.@-]+\/[\w./@*-]*|https?:\/\/.*|[\w./-]+\.(?:key|pem|json|txt))$/;
const METHOD = new RegExp(
  `^(?:-?\\d{1,5}|jwt,.*|${anyOf('simple jwt basic bearer md5 trust password ldap oidc token')})$`,
);

export function isSecretValue(name: string, whole: string, kind = classifyName(name)): boolean {
  // V8 stops optimising patterns once a process has many, and they then run out of stack on megabytes.
  const value = whole.slice(0, MAX_JUDGED_LENGTH);
  if (kind === null || value === '' || SUBSTITUTION.test(value) || isHarmless(name, kind, value)) return false;
  // TiKV and TiDB print row keys under many names, in upper-case hexadecimal or with one of their own prefixes.
  const isRowKey = /[kK]eys?$/.test(name) && /^(?:[\dA-F]+|(?:6d|7[248a])[\da-f]+)$/.test(value);
  return kind !== 'possible' || (looksGenerated(value) && !isRowKey);
}

/** Checks whether the value under a secret's name is a variable, a switch or a location instead of the secret. */
function isHarmless(name: string, kind: NameKind, value: string): boolean {
  if (value.length > MAX_HARMLESS_LENGTH) return false;
  if (PLACEHOLDER.test(value) || SWITCH.test(value) || value.toLowerCase() === `$${name.toLowerCase()}`) return true;
  if (isObjectName(value) && SECRET_REFERENCE.test(name)) return true;
  if (isObjectName(value) && /^secret$/i.test(name) && /-(?:tls|certs?|creds|credentials|token|auth)$/.test(value))
    return true;
  // `kubectl describe secret` prints the size of each value.
  if (/^\d+ bytes$/.test(value)) return true;
  // The shell's working directory, and the user database in nsswitch.conf.
  if (name === 'PWD') return value.startsWith('/');
  if (name === 'passwd') return /^(?:files|compat|sss|systemd|db|nis|ldap)\b/.test(value);
  return kind !== 'password' && (LOCATION.test(value) || METHOD.test(value));
}

/** Matches the start of a value that a shell or a template fills in. */
export const SUBSTITUTION = /^(?:\{\{|\$\{\{|\$\(|<%)/;

/** Matches a word that continues a sentence, as in "password expired" or "cannot read secret: permission denied". */
export const PROSE = new RegExp(
  `^${anyOf(`a an the is was are has must may can cannot could does did not no and or to for of in on at if with from
    authentication required requisite expired incorrect invalid wrong bad mismatch missing empty created deleted configured changed differs updated accepted
    rejected denied failed failure error unable unexpected unknown permission context connection timeout timed open read
    file reset set secrets?`)}(?:[ .,:]|$)`,
  'i',
);

const WORD = /^(?:[a-z]{0,20}|[A-Z]{1,20}|(?:[a-z]{2,20}|[A-Z]{2,5})?(?:[A-Z][a-z]{2,20}){1,8}(?:[A-Z]{2,5})?)$/;
const NUMBERED_WORD = /^(?:\d+[a-z]{0,3}|(?:[a-z]{1,20}|[A-Z]{1,20}[a-z]?|[A-Z][a-z]{1,20})\d{1,4})$/;

export const looksGenerated = (value: string): boolean =>
  value.length >= 8 &&
  !/[\s:]/.test(value) &&
  !LOCATION.test(value) &&
  !PLACEHOLDER.test(value) &&
  value.split(/[^A-Za-z\d]+/).some((part) => part.length >= 6 && !WORD.test(part) && !NUMBERED_WORD.test(part));

/** Checks whether a value could be a word or a number that also occurs in ordinary text. */
export const isOrdinaryWord = (value: string): boolean =>
  /^(?:[A-Za-z][a-z]{0,12}|[A-Z]{1,13}|[\d.]{1,10})$/.test(value);
