/* Copies the command beside a Copy button. */

const FEEDBACK_MS = 2_000;

/**
 * A page on plain HTTP has no Clipboard API, but may copy its selection. If that fails too, the text stays selected.
 *
 * @param {Element} command
 */
async function copy(command) {
  try {
    await navigator.clipboard.writeText(command.textContent ?? '');
    return true;
  } catch {
    getSelection()?.selectAllChildren(command);
    return document.execCommand('copy');
  }
}

document.addEventListener('click', async ({ target }) => {
  const button = /** @type {Element} */ (target).closest('[data-copy]');
  if (!button?.previousElementSibling) return;
  button.textContent = (await copy(button.previousElementSibling)) ? 'Copied' : 'Not copied';
  setTimeout(() => button.replaceChildren('Copy'), FEEDBACK_MS);
});
