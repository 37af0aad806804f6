import type { KubernetesObject, V1LabelSelector, V1Pod } from '@kubernetes/client-node';
import { getField } from '../../../../src/kubernetes/fields.js';
import { getObject, ignoreMissing } from '../../../../src/kubernetes/objects.js';
import { asTemplate } from '../bare-pods.js';
import { getScaled } from '../compare/read.js';
import { isBehind, selects } from '../compare/references.js';
import { formatWorkload } from '../lookup.js';
import { listConfigMapNames } from '../observe/config-maps.js';
import { getHealthyObject } from '../observe/memory.js';
import { buildPath, type WorkloadObject } from '../observe/objects.js';
import type { ChangeContext } from '../repair/patch.js';
import type { Workload } from '../state.js';
import { formatObject, type ObjectRef, readLive } from './kinds.js';

export interface ObjectUser {
  readonly workload: Workload;
  readonly definition: WorkloadObject;
  /** The object as it was while this workload was healthy. */
  readonly healthy?: KubernetesObject;
}

/** Lists the workloads that use an object as it is now, or as it was while they were healthy. */
export async function listUsers(
  context: ChangeContext,
  workloads: readonly Workload[],
  { ref, live }: { readonly ref: ObjectRef; readonly live: KubernetesObject | null },
): Promise<readonly ObjectUser[]> {
  const memory = await context.memory.reload();
  const found = workloads.map(async (workload) => {
    const definition = await readDefinition(context, workload);
    const healthy = getHealthyObject(memory, formatWorkload(workload), formatObject(ref));
    const user = definition && { workload, definition, healthy };
    return user && [live, healthy].some((object) => uses(user, ref, object ?? {})) ? user : [];
  });
  return (await Promise.all(found)).flat();
}

async function readDefinition(context: ChangeContext, { kind, name }: Workload): Promise<WorkloadObject | null> {
  if (kind !== 'pod') return readLive<WorkloadObject>(context, { kind, name });
  const { client, namespace, signal } = context;
  return getObject<V1Pod>(client, buildPath(namespace, 'pods', name), signal).then(asTemplate, ignoreMissing);
}

function uses({ workload, definition }: ObjectUser, { kind, name }: ObjectRef, object: KubernetesObject): boolean {
  switch (kind) {
    case 'configmap':
      return listConfigMapNames(definition.spec?.template.spec).includes(name);
    case 'service':
      // A selector that was wrong from the start leaves only the name.
      return [workload.name, definition.spec?.serviceName].includes(name) || isBehind(definition, object);
    case 'networkpolicy':
      return 'spec' in object && selects(definition, getField(object, 'spec.podSelector') as V1LabelSelector);
    case 'horizontalpodautoscaler':
      return getScaled(object) === formatWorkload(workload);
    case 'persistentvolumeclaim':
      return mountsClaim(definition, name);
    case 'tidbcluster':
      return workload.owner?.component !== undefined && workload.owner.name === name;
    case 'resourcequota':
    case 'limitrange':
      return true;
    default:
      return kind === workload.kind && name === workload.name;
  }
}

/** A StatefulSet names each pod's claim after a template, itself and the pod's ordinal. */
function mountsClaim({ metadata, spec }: WorkloadObject, claim: string): boolean {
  const { volumes = [] } = spec?.template.spec ?? {};
  const prefixes = (spec?.volumeClaimTemplates ?? []).map((one) => `${one.metadata?.name}-${metadata?.name}`);
  return (
    volumes.some((volume) => volume.persistentVolumeClaim?.claimName === claim) ||
    prefixes.includes(claim.replace(/-\d+$/, ''))
  );
}
