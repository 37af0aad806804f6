import { html } from 'hono/html';
import { formatAge } from '../../../src/domain/text/age.js';
import type { Caller } from '../deps.js';

/** HTML in which every interpolated string has been escaped. */
export type Html = ReturnType<typeof html>;

export interface Viewer {
  readonly caller: Caller;
  /** Names under which the viewer can sign a request, such as an approval. Each has a passkey for this site. */
  readonly signers: readonly string[];
  /** True if medic.yaml lists any people. In that case, lifting a freeze or ending maintenance needs a signature. */
  readonly hasPeople: boolean;
  readonly now: number;
}

interface Page {
  readonly title: string;
  /** The person viewing the page. Omitted on pages that are shown before login, which have no navigation. */
  readonly viewer?: Viewer;
  /** The API path that the page polls. When the response changes, the page elements marked `data-live` are updated. */
  readonly poll?: string;
}

export const renderPage = ({ title, viewer, poll }: Page, content: Html): Html => html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Medic</title>
<link rel="icon" href="/assets/icon.svg">
<link rel="stylesheet" href="/assets/page.css">
<script defer src="/assets/index.umd.min.js"></script>
<script type="module" src="/assets/actions.js"></script>
</head>
<body>
<header class="top">
<a class="brand" href="/">Medic</a>
${viewer && renderNavigation(viewer)}
</header>
<main data-poll="${poll}">
<p id="offline" class="notice bad" role="alert" hidden></p>
<noscript><p class="notice">Actions and live updates need JavaScript.</p></noscript>
${content}
</main>
<section aria-label="Messages"><p id="toast" role="status"></p></section>
</body>
</html>`;

const renderNavigation = ({ caller }: Viewer): Html => html`<nav aria-label="Main">
<a href="/archive">Archive</a>
<a href="/audit">Audit</a>
${caller.kind !== 'local' && html`<span class="who">${caller.name}</span>`}
${
  caller.kind === 'passkey' &&
  html`<form data-api="/logout" data-then="/login"><button class="link">Log out</button></form>`
}
</nav>`;

const TONES: Readonly<Record<string, 'attention' | 'bad' | 'good'>> = {
  'needs approval': 'attention',
  'needs you': 'attention',
  frozen: 'attention',
  maintenance: 'attention',
  failing: 'bad',
  resolved: 'good',
  healthy: 'good',
};

export const renderBadge = (label: string): Html => html`<span class="badge ${TONES[label]}">${label}</span>`;

export const formatTimeSince = (at: string, now: number): string => formatAge(now - Date.parse(at));
