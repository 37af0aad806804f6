import { upsertMemo } from '@temporalio/workflow';

/**
 * Creates a writer for a Temporal memo, which ticket lists can read without querying the workflow. Querying hundreds of
 * workflows would slow down their worker. The memo is written only when its value changes.
 */
export function createMemoWriter(name: string): (value: object) => void {
  let written = '';
  return (value) => {
    const text = JSON.stringify(value);
    if (text === written) return;
    written = text;
    upsertMemo({ [name]: value });
  };
}
