const UUID = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi;
const NAMED_ID = /\b((?:session|(?:session|request|req|trace|span|message|msg)[-_]?id)(?:=|": ?)["<]?)[\w+/.@-]{6,}/gi;
/** Dovecot prints a session in Base64, between angle brackets. A name such as `<ConnectionPool>` is not one. */
const BRACKETED_ID = /<(?![A-Z]?[a-z]+(?:[A-Z][a-z]{2,})*>)[A-Za-z\d+/]{12,64}>/g;
const LONG_WORD = /[a-z\d]{8,}/gi;

/** A name such as `postgres15` or `X509Certificate` has its digits in one place. */
function isId(word: string): boolean {
  if (!/[a-z]/i.test(word)) return false;
  const numbers = word.match(/\d+/g)?.length ?? 0;
  return /^[\da-f]+$/i.test(word) || (word.length >= 10 && numbers >= 2) || /^[a-z\d]{24,}$/.test(word);
}

/** Replaces the generated IDs in a log line, such as those of sessions and queued mail, with `0`. Numbers stay. */
export const maskIds = (line: string): string =>
  line
    .replace(UUID, '0')
    .replace(NAMED_ID, (_, name: string) => `${name}0`)
    .replace(BRACKETED_ID, '<0>')
    .replace(LONG_WORD, (word) => (isId(word) ? '0' : word));

/** Returns the same text for lines that differ only in their IDs and numbers. */
export const getWording = (line: string): string => maskIds(line).replace(/\d+(?:\.\d+)*/g, '0');
