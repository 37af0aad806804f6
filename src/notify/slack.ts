import { beyondTitle, type Notification } from '../domain/ticket/notification.js';

/** Limits of Slack's blocks; what is longer is refused as a whole, and so is a text without a character. */
const HEADER_CHARACTERS = 150;
const SECTION_CHARACTERS = 3_000;

/**
 * The body for an incoming webhook of Slack: a heading, the text, and what to type next. What a log line or a model wrote is shown
 * as it is: `plain_text` knows no mark-up, no mention and no link.
 */
export function slackBody(notification: Notification): string {
  const { title, next, severity, event } = notification;
  const text = beyondTitle(notification);
  return JSON.stringify({
    text: escaped(title),
    mrkdwn: false,
    blocks: [
      { type: 'header', text: plain(title, HEADER_CHARACTERS) },
      ...(text === '' ? [] : [{ type: 'section', text: plain(text, SECTION_CHARACTERS) }]),
      {
        type: 'context',
        elements: [{ type: 'mrkdwn', text: `severity ${severity} · \`${escaped(next)}\` · event ${escaped(event)}` }],
      },
    ],
  });
}

const plain = (text: string, characters: number) => ({ type: 'plain_text', text: cut(text, characters), emoji: false });

/** Where Slack reads mark-up nevertheless, these three characters begin every mention and link. */
const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Never in the middle of a character. */
function cut(text: string, characters: number): string {
  if (text.length <= characters) return text;
  return `${text.slice(0, characters - 1).replace(/[\uD800-\uDBFF]$/, '')}…`;
}
