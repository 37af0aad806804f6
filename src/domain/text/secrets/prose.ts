/*
 * People write a secret's name before many things that are not the secret: a command, a sentence, or the place where the
 * secret is kept. Each test here reads only the start of a phrase.
 */
import { anyOf, isObjectName, isSecretValue, looksGenerated, type NameKind, PROSE } from './names.js';
import type { Span } from './values.js';

const MAX_PHRASE_LENGTH = 300;

export const peekPhrase = (text: string, at: number): string =>
  text.slice(at, at + MAX_PHRASE_LENGTH).split(/[\r\n\0]/, 1)[0] ?? '';

/** Checks whether a name is a word that also occurs in sentences, unlike `DB_PASSWORD`. */
export const isEnglishName = (name: string): boolean =>
  /^(?:pass(?:words?|phrase)?|secret|token|credentials?)$/i.test(name);

const PROGRAM =
  anyOf(`[a-z]{2,12}(?:ctl|-cli|adm) sudo ssh scp docker docker-compose podman helm oc flux argocd git curl
  wget psql pg_[a-z]+ mysql[a-z]* mariadb mongosh vault consul nomad aws gcloud az op sops gpg openssl terraform
  ansible[a-z-]* medic cat echo grep sed export source passwd htpasswd service make npm bash sh python3? certbot`);
/** After a password, a sentence goes on with one of these words, and a log line with its next field. */
const AFTER_VALUE = String.raw`${anyOf('and or for on in at to then if is was with as but when until')}\b|[a-z]\w*[:=]|[(#]`;
const COMMAND = new RegExp(
  String.raw`^(?:\$ )?(?:${PROGRAM} (?!${AFTER_VALUE})\S|(?:\.|~|/usr|/opt|/s?bin)/[\w./-]+(?: -|\.sh\b)|` +
    String.raw`[a-z][a-z_.-]+ (?:(?!${AFTER_VALUE})[a-z-]+ ){0,2}--?[a-zA-Z]|[A-Z][A-Z_]+=\S+ ${PROGRAM} |` +
    `${anyOf('ALTER CREATE SELECT SHOW SET GRANT FLUSH CONFIG ACL')} [A-Za-z*])`,
);

const POINTER = new RegExp(
  `^(?:${anyOf('see ask in from stored kept managed provided contact refer get fetch run same not')} \\S|` +
    `${anyOf('n/a tbd todo 1password bitwarden lastpass keepass')}(?:[ .,]|$)|\\[[^\\]]+\\][([]|https?://|\\{ ?(?:env|file)\\b)`,
  'i',
);

const OPENING_WORD = new RegExp(
  `^${anyOf(`it its it's they this that these those there we you i all both each every only nothing someone one then now
    first please do don't never always still when after before use check try restart reload update rotate change create
    recreate restore delete edit copy put add apply verify confirm compare enter leave forgot forgotten`)},? \\S`,
  'i',
);
/** The second word shows that the first is a verb or its subject, as in "revoke the old one" and "pods cannot start". */
const SECOND_WORD = new RegExp(
  `^[A-Za-z][a-z]+ ${anyOf('the a an it them your its their this that all every each by are were have cannot still keeps? fails? needs? uses reads')}(?:[ .,]|$)`,
);

export const isCommand = (phrase: string): boolean => COMMAND.test(phrase);

/** Checks whether a phrase says how to get the secret, as "see Vault" does. */
export const isPointer = (phrase: string): boolean => POINTER.test(phrase) || isCommand(phrase);

export const isSentence = (phrase: string): boolean => PROSE.test(phrase) && /^\w+:? \S/.test(phrase);

export const isProse = (phrase: string): boolean =>
  isPointer(phrase) || isSentence(phrase) || OPENING_WORD.test(phrase) || SECOND_WORD.test(phrase);

const WORD = /[^\s`"'*<>()[\]{},;](?:[^\s`"'<>]{0,4096}[^\s`"'*<>()[\]{},;])?/g;
/** Letters, digits and symbols together. A variable, a path or an assignment can have those too. */
const MIXED_PASSWORD = /^(?=[^/=]{8,100}$)(?!\$[{(]|\$\w+$)(?=.*[a-z])(?=.*\d).*[!#$%^&*?]/i;
const CHOSEN_PASSWORD = /^(?:[A-Za-z]{5,20}[!@#$%]?\d{1,6}[!@#$%?]{0,3}|[A-Za-z]+\d[A-Za-z]{3,}[!@#$%?]?)$/;

/** Finds the words that look like passwords in text that may have none, such as "the default is hunter2". */
export function findLikelyPasswords(text: string, [start, end]: Span): readonly Span[] {
  return Array.from(text.slice(start, end).matchAll(WORD)).flatMap(({ 0: found, index }): Span[] => {
    const word = found.replace(/^\w{1,40}:(?!\/)|[.:]$/g, '');
    const at = start + index + found.lastIndexOf(word);
    const isLikely =
      CHOSEN_PASSWORD.test(word) ||
      MIXED_PASSWORD.test(word) ||
      (looksGenerated(word) && !isObjectName(word) && !isPointer(word));
    return isLikely ? [[at, at + word.length]] : [];
  });
}

/** What a document or a table calls a value. */
export interface Label {
  readonly name: string;
  readonly kind: NameKind;
}

/** Finds the secret in what a person wrote under a label. That is all of it, unless it is prose. */
export function readLabelled(text: string, span: Span, { name, kind }: Label): readonly Span[] {
  const value = text.slice(...span);
  const phrase = peekPhrase(value, 0);
  if (!isSecretValue(name, value, kind) || isCommand(phrase) || !/[\p{L}\d]/u.test(value)) return [];
  const isText = /phrase$/i.test(name)
    ? isPointer(phrase)
    : isProse(phrase) || /^[A-Z][a-z]+(?: \S+){2,}\.$/.test(phrase);
  // A bare `Secret` or `Credentials` more often names one than holds one, unless it has the form `USER / PASSWORD`.
  const isVague =
    kind === 'ambiguous' || (/^(?:secret|credentials?)$/i.test(name) && !/^[\w`]+(?::| \/ )\S+$/.test(phrase));
  if (kind === 'possible' && (isObjectName(value) || !/\d/.test(value))) return [];
  return isText || isVague ? findLikelyPasswords(text, span) : [span];
}
