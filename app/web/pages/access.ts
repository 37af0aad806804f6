import { html } from 'hono/html';
import { describeRemainingSteps, STUCK_ADVICE, type StuckTicket } from '../../../src/domain/ticket/stuck.js';
import { MEDIC } from '../../../src/util/command-name.js';
import { type Html, renderPage } from './layout.js';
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
