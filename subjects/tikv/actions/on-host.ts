import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { getTargetNode } from '../../../src/subject/action.js';
import type { TikvState } from '../state.js';

/**
 * Builds a call that runs the commands in order, as root, on the target's host. Skips `undefined` commands, which
 * callers pass when the file, rule or setting to change no longer exists.
 */
export function buildRootCall(
  state: TikvState,
  target: Target,
  ...changes: readonly (string | undefined)[]
): ShellCall {
  const unit = state.units?.find(({ node }) => node === getTargetNode(target));
  const commands = changes.flatMap((change) =>
    change === undefined ? [] : `${unit?.sudo ? 'sudo -n ' : ''}${change}`,
  );
  return { kind: 'shell', host: unit?.host ?? getTargetNode(target), command: commands.join(' && ') || 'true' };
}
