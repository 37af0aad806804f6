import type { Step } from '../domain/approval/proposal.js';
import { describeChange } from '../domain/changes/describe.js';
import type { ObjectSite } from '../domain/changes/object-site.js';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';

const TIMEOUT_MS = 30_000;

/** The request only refers to the stored change, because a ConfigMap may contain secrets. */
export function buildObjectStep(
  prepared: PreparedChange,
  { id, api, name, whyKept }: ObjectSite,
  target: Target,
): Step {
  const call = (verb: string): HttpCall => ({ kind: 'http', api, method: 'POST', path: `/changes/${id}/${verb}` });
  return {
    describe: describeChange(prepared.change),
    action: null,
    target,
    call: call('apply'),
    inverse: whyKept
      ? { kind: 'none', why: whyKept }
      : { kind: 'restore', describe: `give ${name} its earlier values`, call: call('undo') },
    timeoutMs: TIMEOUT_MS,
    change: prepared,
  };
}

export function parseObjectCall({
  path,
}: HttpCall): { readonly id: string; readonly direction: 'apply' | 'undo' } | null {
  const [, id, verb] = /^\/changes\/(\w+)\/(apply|undo)$/.exec(path) ?? [];
  return id ? { id, direction: verb === 'undo' ? 'undo' : 'apply' } : null;
}
