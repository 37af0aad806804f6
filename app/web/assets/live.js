/* Keeps a page current. It polls the API, and when something has changed, replaces the regions marked `data-live`. */

export const API = '/api/v1';

const POLL_MS = 2_000;
/** Ages and the plot change without any event, so the page is also updated at this interval. */
const REFRESH_MS = 10_000;
const TIMEOUT_MS = 15_000;
const FOCUSABLE = 'a, button, summary';

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const offline = /** @type {HTMLElement} */ (document.getElementById('offline'));
/** The plan that this page has shown. Another plan never appears in its place without a click. */
const shown = { card: document.getElementById('card')?.dataset.card ?? '' };
let refreshedAt = Date.now();
let latestRefresh = 0;

/** @param {string} url */
async function fetchText(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.status === 401) throw new Error('Your login has expired. Reload the page.');
  if (!response.ok) throw new Error(`Medic responded with HTTP ${response.status}.`);
  return response.text();
}

/** Fetches the page again and updates its live regions. */
export async function refresh() {
  const number = ++latestRefresh;
  const page = new DOMParser().parseFromString(await fetchText(location.href), 'text/html');
  if (number !== latestRefresh) return;
  for (const region of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-live]'))) {
    const next = page.getElementById(region.id);
    if (next) updateRegion(region, next);
  }
  document.title = page.title;
  main.dataset.poll = page.querySelector('main')?.dataset.poll;
  refreshedAt = Date.now();
}

/**
 * A region with forms has a key, and is replaced only when the key changes, so that typed text is kept.
 *
 * @param {HTMLElement} region
 * @param {HTMLElement} next
 */
function updateRegion(region, next) {
  const { key, card } = next.dataset;
  for (const { id } of region.querySelectorAll('details[id][open]'))
    next.querySelector(`#${id}`)?.setAttribute('open', '');
  if (key === undefined ? region.innerHTML === next.innerHTML : region.dataset.key === key) return;
  if (card && shown.card && card !== shown.card) next.replaceChildren(createChangeNotice());
  else if (card) shown.card = card;
  const focused = [...region.querySelectorAll(FOCUSABLE)].indexOf(/** @type {Element} */ (document.activeElement));
  region.replaceWith(next);
  if (key === undefined)
    /** @type {HTMLElement} */ (next.querySelectorAll(FOCUSABLE)[focused])?.focus({ preventScroll: true });
}

function createChangeNotice() {
  const notice = Object.assign(document.createElement('p'), { className: 'notice', role: 'alert' });
  const link = Object.assign(document.createElement('a'), {
    href: location.pathname,
    textContent: 'Review the new plan',
  });
  notice.append('The plan or its facts have changed. ', link);
  return notice;
}

/** @param {string} [previous] - The last response. */
async function poll(previous) {
  let latest = previous;
  try {
    if (!document.hidden) {
      latest = await fetchText(`${API}${main.dataset.poll}`);
      if (latest !== previous || Date.now() - refreshedAt > REFRESH_MS) await refresh();
      offline.hidden = true;
    }
  } catch (error) {
    latest = undefined;
    const reason = error instanceof Error && error.name === 'Error' ? error.message : 'Medic is not responding.';
    if (offline.hidden)
      offline.textContent = `Not updated since ${new Date(refreshedAt).toLocaleTimeString()}. ${reason}`;
    offline.hidden = false;
  }
  setTimeout(poll, POLL_MS, latest);
}

if (main.dataset.poll) setTimeout(poll, POLL_MS);
