import { patched, upsertMemo } from '@temporalio/workflow';

/**
 * Creates a writer for a memo that lists can show without querying the workflow. Querying hundreds of workflows would
 * distract their worker from real work. The memo is written only when its value changes.
 */
export function createMemoWriter(name: string): (value: object) => void {
  let written = '';
  return (value) => {
    const text = JSON.stringify(value);
    if (text === written || !patched('told-to-lists')) return;
    written = text;
    upsertMemo({ [name]: value });
  };
}
