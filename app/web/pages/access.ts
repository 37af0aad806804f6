import { html } from 'hono/html';
import { describeRemainingSteps, STUCK_ADVICE, type StuckTicket } from '../../../src/domain/ticket/stuck.js';
import { MEDIC } from '../../../src/util/command-name.js';
import { getTicketPath } from '../links.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderProse, renderSentence } from './parts.js';

/** With `isAutomatic`, the browser prompts for the passkey at once and then loads the requested page. */
export const renderLoginPage = ({ isAutomatic }: { readonly isAutomatic: boolean }): Html =>
  renderPage(
    { title: 'Log in' },
    html`<div class="narrow">
<h1>Log in</h1>
<form data-flow="login" ${isAutomatic ? 'data-automatic' : html`data-then="/"`}>
<button class="btn btn-primary mb-3">Log in with a passkey</button>
</form>
<p class="dim">No passkey yet? Ask an administrator to run <code>${MEDIC} auth enrol-passkey NAME</code> and send you the link.</p>
</div>`,
  );

export interface PasskeyHelp {
  /** The people in medic.yaml who have no passkey for this site. */
  readonly names: readonly string[];
  /** The ticket that the viewer wanted to approve. */
  readonly ticket?: string;
}

const MAX_COMMANDS = 20;

/** The page cannot invite anyone, because whoever can read it could then approve in another person's name. */
export function renderPasskeyHelpPage({ names, ticket }: PasskeyHelp, viewer: Viewer): Html {
  const shown = names.length > 0 && names.length <= MAX_COMMANDS ? names : ['NAME'];
  return renderPage(
    { title: 'Set up a passkey', viewer },
    html`<div class="narrow">
<h1>Set up a passkey</h1>
<p>A passkey signs your approvals with your fingerprint, PIN or security key. You set it up once, with the help of someone who can edit <code>medic.yaml</code>. That may be you.</p>
<ol class="steps">
<li>On Medic's machine, in the folder where Medic was started, run the command with your name. Add <code>--home</code> and <code>--config</code> if Medic runs with them.
<div class="code">${shown.map((name) => html`<div>${MEDIC} auth enrol-passkey ${name}</div>`)}</div>
<p class="dim">If you are not in <code>medic.yaml</code> yet, first add <code>- { name: NAME, roles: [ROLE] }</code> under <code>people</code>.</p></li>
<li>Open the link that it prints on this device, and press <b>Create a passkey</b>. Show the link to no one else.</li>
<li>${ticket ? html`<a href="${getTicketPath(ticket)}">Go back to ${ticket}</a>` : html`<a href="/">Go back to the tickets</a>`}, and press <b>Approve with passkey</b>.</li>
</ol>
${ticket && html`<p>If <code>${MEDIC} init</code> made you an approver, you can also approve now, in that terminal:</p><div class="code"><div>${MEDIC} approve ${ticket}</div></div>`}
</div>`,
  );
}

/** Stands in for the Approve button while no one has a passkey. Otherwise it is a small link, for the next approver. */
export const renderPasskeyLink = (ticket: string, { signers }: Viewer): Html =>
  signers.length === 0
    ? html`<a class="btn btn-success flex-grow-1" href="/passkey?ticket=${ticket}">Set up a passkey to approve</a>`
    : html`<p class="dim my-2"><a href="/passkey?ticket=${ticket}">No passkey of your own yet?</a></p>`;

export const renderEnrolmentPage = (): Html =>
  renderPage(
    { title: 'Enrol a passkey' },
    html`<div class="narrow">
<h1>Enrol a passkey<span id="invited"></span></h1>
<p>A passkey signs your approvals. Create it on the device that you will use to approve plans. This link works once.</p>
<form data-flow="enrol"><button class="btn btn-primary mb-3">Create a passkey</button></form>
<p id="enrolled" hidden><a href="/">Go to the tickets</a></p>
</div>`,
  );

export const renderErrorPage = (
  { code, message, next }: Record<'code' | 'message' | 'next', string>,
  signOutUrl?: string,
): Html =>
  renderPage(
    { title: 'Error' },
    html`<div class="narrow">
<h1>This page cannot be shown</h1>
<p>${renderSentence(message)}.</p>
<p>${renderProse(next)}</p>
${signOutUrl && html`<p><a class="btn btn-primary" href="${signOutUrl}">Sign out and log in again</a></p>`}
<p class="dim"><code>${code}</code> · <a href="/">Overview</a></p>
</div>`,
  );

export const renderStuckPage = (stuck: StuckTicket): Html =>
  renderPage(
    { title: `${stuck.ticket} is stuck` },
    html`<h1>${stuck.ticket} is stuck</h1>
<p>Medic can neither continue nor roll back this ticket. Its workflow fails with: <code>${stuck.reason}</code></p>
<pre class="code p-2">${describeRemainingSteps(stuck).join('\n')}</pre>
<p>${renderProse(STUCK_ADVICE)}</p>`,
  );
