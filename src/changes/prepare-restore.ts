import type { Step } from '../domain/approval/proposal.js';
import { type Refusal, reject } from '../policy/changes/refusal.js';
import type { OpenSubject } from '../subject/type.js';
import { type HostChangeRequest, prepareHostChange } from './prepare-host.js';

interface RestoreRequest extends HostChangeRequest, Pick<OpenSubject, 'planRestoration'> {
  /** True for a step of a playbook, which may run without a person. */
  readonly isNamed: boolean;
}

/** Takes a file's content, or a link's target, from a snapshot or the host's index. No part of it comes from the plan. */
export async function prepareRestore(
  path: string,
  request: RestoreRequest,
  signal?: AbortSignal,
): Promise<Step | Refusal> {
  const found = await request.planRestoration?.(request.target, path, signal);
  if (!found?.ok) return reject(found?.why ?? 'the node has no healthy snapshot');
  const { value } = found;
  if ('pieces' in value)
    return reject('it defines a container: restart the node with `recreate`, this file and no edits');
  if (value.isSuperseded && request.isNamed) return reject('the node has been healthy with the current version');
  if (value.remembered === 'previous' && request.isNamed)
    return reject('its earlier version is not known to be healthy');
  const step = await prepareHostChange(
    'link' in value
      ? { ...request, change: { kind: 'set-symlink', path, to: value.link } }
      : { ...request, restored: { ...value.file, ...(value.remembered === 'previous' && { isUnproven: true }) } },
    signal,
  );
  if ('code' in step || !step.change) return step;
  const note = value.isSuperseded ? '; the node itself has passed its checks with the current version too' : '';
  const diff = [
    value.remembered ? `as it was until ${value.at}` : `as in the snapshot of ${value.at}${note}`,
    ...step.change.diff,
    ...('diff' in value ? value.diff : []),
  ];
  return { ...step, change: { ...step.change, diff } };
}
