import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { splitApplyCommand } from '../../../src/changes/commands.js';
import { nameVariant } from '../../../src/changes/released-scripts.js';
import type { Step } from '../../../src/domain/approval/proposal.js';

export const RELEASES = ['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0'];

/** Steps that a release's own `buildHostStep` built, for every kind and variant of change that it had. */
export function readReleasedSteps(version: string): Step[] {
  const file = new URL(`../../fixtures/changes/steps-${version}.json.br`, import.meta.url);
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
}

export const withCommand = (step: Step, command: string): Step => ({ ...step, call: { ...step.call, command } });

/** Gives `step` the fixed text of the script in `released`, which `version` built. */
export function withScriptOf(step: Step, released: Step, version: string): Step {
  const hasIdentity = version !== '0.2.0';
  const [own, other] = [step, released].map(({ change }) => splitApplyCommand(change, hasIdentity));
  return withCommand(step, own.start + released.call.command.slice(other.start.length, -other.end.length) + own.end);
}

/** Returns the step as `version` would have prepared it. */
export function asReleased(step: Step, version: string): Step {
  const released = readReleasedSteps(version).find(({ change }) => nameVariant(change) === nameVariant(step.change));
  return withScriptOf(step, released, version);
}
