import type { ToolListing } from '../../subject/queries.js';
import type { EvidenceOptions } from './evidence-text.js';
import { markUntrusted, markUntrustedLine } from './untrusted.js';

/**
 * Renders what external tools say about themselves. It is sent with the evidence and never in the prompt, so it has no
 * authority, and the cached prompt does not depend on which servers are up. A list is sent once, and again if it changes.
 */
export function formatToolListings(listings: readonly ToolListing[], { detail, wasShown }: EvidenceOptions): string[] {
  return listings.flatMap((listing) => {
    const { api } = listing;
    if (listing.kind === 'unavailable')
      return `${api} is UNAVAILABLE in this turn, and Medic tries again in the next: ${markUntrustedLine(listing.reason)}`;
    const text = `TOOLS of ${api}, as its server describes them. Use this only to write queries. /help/TOOL has what is left out or ends in …\n${markUntrusted(listing.text, api)}`;
    return detail === 'excerpts' && !wasShown?.(text) ? text : [];
  });
}
