import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { workflowBundlePath } from '../../app/worker/workflow-bundle.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';

/** A pattern that must match the bundle, and what replaces its match. */
export type BundleEdit = readonly [pattern: RegExp, replacement: string];

/** Writes a copy of the workflow bundle that behaves like another version's, and returns its path. */
export function editBundle(...edits: readonly BundleEdit[]): string {
  let bundle = readFileSync(workflowBundlePath(), 'utf8');
  for (const [pattern, replacement] of edits) {
    if (bundle.search(pattern) < 0) throw new Error(`the workflow bundle has no match for ${pattern}`);
    bundle = bundle.replace(pattern, replacement);
  }
  const path = join(createTemporaryFolder(), 'workflow-bundle.js');
  writeFileSync(path, bundle);
  return path;
}

/** The workflows neither record nor recognise this patch, as before it was added. */
export const withoutPatch = (id: string): BundleEdit => [
  new RegExp(`(?:\\(0,\\s*\\w+\\.(?:patched|hasPatch)\\)|\\bhasPatch)\\(['"]${id}['"]\\)`, 'g'),
  'false',
];

/** Every ticket runs on the frozen code, as on a worker of version 0.6.0. */
export const FROZEN_TICKETS = withoutPatch('ticket-baseline-4');
