import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { TikvPicture } from '../picture.js';

/** Of a target that is something on the host of a node, as `tikv-1 /data/core.1`: the node. */
export const nodeIn = (target: Target): Target => target.split(' ', 1)[0] ?? '';
/** And what is there. */
export const thingIn = (target: Target): string => target.slice(nodeIn(target).length + 1);

/** Typed by root on the host of such a target, one after the other. What is gone leaves nothing to run; the precondition says so. */
export function asRoot(picture: TikvPicture, target: Target, ...changes: readonly (string | undefined)[]): ShellCall {
  const unit = picture.units?.find(({ node }) => node === nodeIn(target));
  const commands = changes.flatMap((change) =>
    change === undefined ? [] : `${unit?.sudo ? 'sudo -n ' : ''}${change}`,
  );
  return { kind: 'shell', host: unit?.host ?? nodeIn(target), command: commands.join(' && ') || 'true' };
}
