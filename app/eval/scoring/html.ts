/** Markup that is safe to emit unescaped. Any other value is escaped as text, whatever its source. */
export interface Html {
  readonly markup: string;
}

type Value = Html | string | number | null | readonly Value[];

/** Template tag that builds markup and escapes interpolated text, as in html`<b>${name}</b>`. */
export const html = (parts: TemplateStringsArray, ...values: readonly Value[]): Html => ({
  markup: parts.map((part, at) => part + toMarkup(values[at] ?? null)).join(''),
});

function toMarkup(value: Value): string {
  if (value === null) return '';
  if (Array.isArray(value)) return value.map(toMarkup).join('');
  return typeof value === 'object' ? (value as Html).markup : escapeHtml(String(value));
}

const HTML_ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};
const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => HTML_ENTITIES[character] ?? character);
