import { getTextAfterTitle, type Notification } from '../domain/ticket/notification.js';

/** Slack block limits. Slack rejects the whole message if a text is too long or is empty. */
const MAX_HEADER_CHARACTERS = 150;
const MAX_SECTION_CHARACTERS = 3_000;

/** Text from logs or a model is shown literally, because `plain_text` has no markup, mentions or links. */
export function buildSlackBody(notification: Notification): string {
  const { title, next, severity, event, url } = notification;
  const text = getTextAfterTitle(notification);
  return JSON.stringify({
    text: escapeSlackMarkup(title),
    mrkdwn: false,
    blocks: [
      { type: 'header', text: toPlainTextObject(title, MAX_HEADER_CHARACTERS) },
      ...(text === '' ? [] : [{ type: 'section', text: toPlainTextObject(text, MAX_SECTION_CHARACTERS) }]),
      {
        type: 'context',
        elements: [
          {
            type: 'mrkdwn',
            text: `severity ${severity} · \`${escapeSlackMarkup(next)}\` · event ${escapeSlackMarkup(event)}`,
          },
          ...(url ? [{ type: 'mrkdwn', text: formatLink(url) }] : []),
        ],
      },
    ],
  });
}

const formatLink = (url: string): string => `<${escapeSlackMarkup(url).replaceAll('|', '%7C')}|Open in Medic>`;

const toPlainTextObject = (text: string, characters: number) => ({
  type: 'plain_text',
  text: truncate(text, characters),
  emoji: false,
});

/** Escapes the three characters that Slack uses for mentions and links, for fields where it does parse markup. */
export const escapeSlackMarkup = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Truncates text without splitting a surrogate pair. */
export function truncate(text: string, characters: number): string {
  if (text.length <= characters) return text;
  return `${text.slice(0, characters - 1).replace(/[\uD800-\uDBFF]$/, '')}…`;
}
