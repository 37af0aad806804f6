/* Keeps a page current: fetches it again and changes only what differs, so that focus and typed text are kept. */

import { drawCharts } from './charts.js';

const Idiomorph = /** @type {typeof import('idiomorph').Idiomorph} */ (Reflect.get(window, 'Idiomorph'));

const POLL_MS = 2_000;
const MAX_POLL_MS = 10_000;
/** Each refresh of a ticket is a query, which Temporal Cloud bills. */
const WAITING_POLL_MS = 15_000;
/** A ticket may go on waiting for a moment after it was sent something. */
const QUICK_AFTER_ACTION_MS = 30_000;
const TIMEOUT_MS = 15_000;

const content = /** @type {HTMLElement} */ (document.getElementById('content'));
const offline = /** @type {HTMLElement} */ (document.getElementById('offline'));
/** The plan that this page has shown. Another plan never appears in its place without a click. */
let shownCard = document.getElementById('card')?.dataset.card ?? '';
let refreshedAt = Date.now();
let latestRefresh = 0;
let quickUntil = 0;
let timer = 0;

export function refreshAfterAction() {
  quickUntil = Date.now() + QUICK_AFTER_ACTION_MS;
  schedulePoll();
  return refresh();
}

async function refresh() {
  const number = ++latestRefresh;
  const response = await fetch(location.href, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.status === 401) throw new Error('Your login has expired. Reload the page.');
  if (!response.ok) throw new Error(`Medic responded with HTTP ${response.status}.`);
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');
  const next = page.getElementById('content');
  if (number !== latestRefresh || !next) return;
  withholdNewPlan(page.getElementById('card'));
  Idiomorph.morph(content, [...next.childNodes], {
    morphStyle: 'innerHTML',
    callbacks: {
      beforeNodeMorphed: isToBeMorphed,
      beforeAttributeUpdated: (name, element) => !(name === 'open' && element.matches('details')),
    },
  });
  drawCharts();
  document.title = page.title;
  refreshedAt = Date.now();
}

/** @param {HTMLElement | null} card */
function withholdNewPlan(card) {
  const plan = card?.dataset.card;
  if (!card || !plan) return;
  shownCard ||= plan;
  if (plan === shownCard) return;
  const notice = Object.assign(document.createElement('p'), { className: 'alert alert-warning mb-0', role: 'alert' });
  const link = Object.assign(document.createElement('a'), {
    className: 'alert-link',
    href: location.pathname,
    textContent: 'Review the new plan',
  });
  notice.append('The plan or its facts have changed. ', link);
  card.replaceChildren(notice);
}

/**
 * @param {Node} old
 * @param {Node} next
 */
function isToBeMorphed(old, next) {
  if (!(old instanceof HTMLElement && next instanceof HTMLElement)) return true;
  if (old.dataset.chart && next.dataset.chart) {
    Object.assign(old, { ariaLabel: next.ariaLabel }).dataset.chart = next.dataset.chart;
    return false;
  }
  const { key, api } = old.dataset;
  return key === undefined || key !== next.dataset.key || api !== next.dataset.api;
}

async function poll() {
  const began = performance.now();
  try {
    if (!document.hidden) {
      await refresh();
      offline.hidden = true;
    }
  } catch (error) {
    const reason = error instanceof Error && error.name === 'Error' ? error.message : 'Medic is not responding.';
    offline.textContent = `Stale. Not updated since ${new Date(refreshedAt).toLocaleTimeString()}. ${reason}`;
    offline.hidden = false;
  }
  schedulePoll(performance.now() - began);
}

/** The worker that serves the page also runs the tickets, so a page that is slow to render is fetched less often. */
function schedulePoll(tookMs = 0) {
  if (!content.hasAttribute('data-live')) return;
  const isQuick = Date.now() < quickUntil || content.querySelector('[data-pending]') !== null;
  const isWaiting = content.querySelector('[data-waiting]') !== null && !isQuick;
  clearTimeout(timer);
  timer = setTimeout(poll, isWaiting ? WAITING_POLL_MS : Math.min(MAX_POLL_MS, Math.max(POLL_MS, 10 * tookMs)));
}

drawCharts();
schedulePoll();
if (content.hasAttribute('data-live')) document.addEventListener('visibilitychange', poll);
