import type { Inverse, Step } from '../domain/approval/proposal.js';
import { describeChange } from '../domain/changes/describe.js';
import type { ObjectSite } from '../domain/changes/object-site.js';
import type { PreparedChange } from '../domain/changes/prepared.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';

const TIMEOUT_MS = 30_000;

/** The request only refers to the stored change, because a ConfigMap may contain secrets. */
export function buildObjectStep(prepared: PreparedChange, site: ObjectSite, target: Target): Step {
  return {
    describe: describeChange(prepared.change),
    action: null,
    target,
    call: buildCall(site, 'apply'),
    inverse: buildInverse(site),
    timeoutMs: TIMEOUT_MS,
    change: prepared,
  };
}

const buildCall = ({ id, api }: ObjectSite, verb: string): HttpCall => ({
  kind: 'http',
  api,
  method: 'POST',
  path: `/changes/${id}/${verb}`,
});

function buildInverse(site: ObjectSite): Inverse {
  if (site.whyFinal) return { kind: 'irreversible', why: site.whyFinal };
  if (site.whyKept) return { kind: 'none', why: site.whyKept };
  return { kind: 'restore', describe: `give ${site.name} its earlier values`, call: buildCall(site, 'undo') };
}

export function parseObjectCall({
  path,
}: HttpCall): { readonly id: string; readonly direction: 'apply' | 'undo' } | null {
  const [, id, verb] = /^\/changes\/(\w+)\/(apply|undo)$/.exec(path) ?? [];
  return id ? { id, direction: verb === 'undo' ? 'undo' : 'apply' } : null;
}
