import type { KnownBlock, RichTextBlock, RichTextElement } from '@slack/web-api';
import type { Section } from '../../src/domain/render/card.js';
import { capitalise } from '../../src/domain/render/format-values.js';
import { escapeSlackMarkup, truncate } from '../../src/notify/slack.js';

/*
 * A message to post to Slack. Untrusted text goes only into the `text` elements of rich text blocks, which Slack shows
 * literally, without mentions, links, emoji or markup.
 */

export interface SlackMessage {
  /** The text for push notifications and screen readers. */
  readonly text: string;
  readonly blocks: readonly KnownBlock[];
}

const MAX_BLOCKS = 50;
/** Slack documents no limit, but SDK users report `msg_blocks_too_long` from about 13,000 characters. */
const MAX_BLOCKS_BYTES = 12_000;
const MAX_SUMMARY_CHARACTERS = 200;

export const fitsInSlack = ({ blocks }: SlackMessage): boolean =>
  blocks.length <= MAX_BLOCKS && Buffer.byteLength(JSON.stringify(blocks)) <= MAX_BLOCKS_BYTES;

export const buildSummary = (text: string): string => escapeSlackMarkup(truncate(text, MAX_SUMMARY_CHARACTERS));

/** Arguments that stop Slack from finding mentions and links in a message's `text`. */
export const LITERAL_TEXT = { parse: 'none', link_names: false } as const;

type Part = RichTextBlock['elements'][number];

/** Builds a text element. Empty text is replaced with a space, because Slack rejects empty elements. */
const toText = (text: string): RichTextElement => ({ type: 'text', text: text || ' ' });

export const toParagraph = (text: string): Part => ({ type: 'rich_text_section', elements: [toText(text)] });

export const toCode = (text: string): Part => ({
  type: 'rich_text_preformatted',
  elements: [{ type: 'text', text: text || ' ' }],
});

/** Builds the "Open in Medic" link. The URL is trusted, so it must come from Medic's own configuration. */
export const toLink = (url: string | undefined): Part[] =>
  url ? [{ type: 'rich_text_section', elements: [{ type: 'link', url, text: 'Open in Medic' }] }] : [];

export const toRichText = (parts: readonly Part[]): RichTextBlock => ({ type: 'rich_text', elements: [...parts] });

/** The link shows its own address, so that reported text cannot disguise it. */
function toLinkedLine(line: string, links: readonly string[] = []): RichTextElement[] {
  const url = links.find((one) => line.endsWith(` ${one}`));
  return url ? [toText(line.slice(0, -url.length)), { type: 'link', url }] : [toText(line)];
}

/** Renders a section with its name in bold. A step is shown as code, so that commands and diffs keep their layout. */
export function toSectionParts([name, lines, role]: Section): Part[] {
  const label = capitalise(name.trim());
  const heading: RichTextElement = { type: 'text', text: `${label}  `, style: { bold: true } };
  if (role?.id === 'manual-step') {
    const [text = '', ...code] = lines;
    const instruction: Part = { type: 'rich_text_section', elements: [heading, toText(text)] };
    return code.length > 0 ? [instruction, toCode(code.join('\n'))] : [instruction];
  }
  if (role?.links?.length) {
    const elements = lines.flatMap((line, at) => toLinkedLine(at > 0 ? `\n${line}` : line, role.links));
    return [{ type: 'rich_text_section', elements: [heading, ...elements] }];
  }
  return role?.id === 'step'
    ? [{ type: 'rich_text_section', elements: [heading] }, toCode(lines.join('\n'))]
    : [{ type: 'rich_text_section', elements: [heading, toText(lines.join('\n'))] }];
}
