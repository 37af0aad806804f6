import { patched, upsertMemo } from '@temporalio/workflow';

/**
 * What lists show of a workflow without asking it, as asking hundreds takes their worker from what they are about. Written only when
 * it is another one.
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
