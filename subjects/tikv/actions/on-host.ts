import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { TikvState } from '../state.js';

/** Returns the node name at the start of a repair target, such as `tikv-1` in `tikv-1 /data/core.1`. */
export const getTargetNode = (target: Target): Target => target.split(' ', 1)[0] ?? '';
/** Returns the part of a target that follows the node name, such as `/data/core.1` in `tikv-1 /data/core.1`. */
export const getTargetItem = (target: Target): string => target.slice(getTargetNode(target).length + 1);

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
