import * as z from 'zod';

/** Rejects a user name, query or fragment, which belong in secrets or separate settings. */
export function isBaseUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username, search, hash } = new URL(text);
  return /^https?:$/.test(protocol) && username === '' && search === '' && hash === '';
}

/** Works on text, because a password with `/` or `#` in it keeps a URL from parsing. */
export const hideUrlCredentials = (text: string): string =>
  text.replace(/^(\s*[\w+]+:\/\/)(?:[^/:]*:.*|[^/:]*)@|^[^\s/:@]+:(?!\/\/)\S*@/s, '$1***@');

/**
 * A setting that is a server's address.
 *
 * @param error - The message for text that is not a URL.
 * @param credentialsAdvice - What to do instead of writing credentials in the URL.
 */
export const baseUrlSchema = (error: string, credentialsAdvice = 'remove them') =>
  z.string().refine(isBaseUrl, {
    error({ input }) {
      const text = String(input);
      if (hideUrlCredentials(text) !== text) return `must be a URL without credentials (${credentialsAdvice})`;
      const base = text.replace(/[?#].*/s, '');
      return isBaseUrl(base) ? `must be a URL that ends before the \`${text[base.length]}\`` : error;
    },
  });

/** Checks whether traffic to a URL is safe from eavesdropping, meaning HTTPS or loopback. */
export function isSecureUrl(text: string): boolean {
  if (!URL.canParse(text)) return true;
  const { protocol, hostname } = new URL(text);
  return protocol === 'https:' || /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}
