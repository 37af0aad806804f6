import { resolve } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import type { V1Container, V1VolumeMount } from '@kubernetes/client-node';
import { type FieldChange, getField } from '../../../../src/kubernetes/fields.js';
import { isWithin } from '../../../../src/policy/classifiers/paths.js';
import type { WorkloadObject } from '../observe/objects.js';

interface Versions {
  readonly before: unknown;
  readonly after: unknown;
}

/** What the runtime and admission controllers mount, which no pod template lists. */
const RESERVED_PATH = /^\/($|(proc|sys|dev(?!\/shm$)|run\/secrets)(\/|$))/;

/** In most images, /var/run is a link to /run. */
const normalize = (path: string): string => resolve('/', path).replace(/^\/var(?=\/run(\/|$))/, '');

/** Returns `undefined` for any other type. A StatefulSet's claim takes the place of a volume with the same name. */
function getVolumeType(object: unknown, name: string) {
  const { volumeClaimTemplates = [], template } = (object as WorkloadObject).spec ?? {};
  if (volumeClaimTemplates.some(({ metadata }) => metadata?.name === name)) return undefined;
  const volume = template?.spec?.volumes?.find((one) => one.name === name);
  return (['configMap', 'secret', 'emptyDir'] as const).find((type) => volume?.[type]);
}

function getContainer(object: unknown, field: string): Partial<V1Container> {
  const [container = ''] = /^spec\.template\.spec\.\w+ontainers\[[^\]]+\]/.exec(field) ?? [];
  return getField(object, container) ?? {};
}

const listMounts = (object: unknown, field: string) => getContainer(object, field).volumeMounts ?? [];

/** Only configuration and scratch space may be mounted or unmounted, never a claim or a path of the host. */
export function movesData({ path }: FieldChange, { before, after }: Versions): boolean {
  const [from, to] = [before, after].map((side) =>
    listMounts(side, path).filter(({ name }) => !getVolumeType(side, name)),
  );
  return !isDeepStrictEqual(from, to);
}

/** Returns the mount to which a field belongs. */
const getMount = (object: unknown, field: string) =>
  getField(object, /^.*?\.volumeMounts\[[^\]]+\]/.exec(field)?.[0] ?? '') as V1VolumeMount | undefined;

export const mountsConfigMap = ({ path }: FieldChange, { after }: Versions): boolean =>
  getVolumeType(after, getMount(after, path)?.name ?? '') === 'configMap';

/** Judges a volume or mount that the healthy pods did not have. An existing emptyDir may hold data or secrets. */
export function explainUnsafeMount({ path }: FieldChange, { before, after }: Versions): string | null {
  if (/\.volumes\[[^\]]+\]\.emptyDir$/.test(path)) return 'would change the type of a volume';
  if (/^spec\..*\.(volumes|volumeMounts)(\[\d+\]|$)/.test(path)) return 'has items that cannot be told apart by name';
  const [old, mount] = [before, after].map((side) => getMount(side, path));
  if (old && getVolumeType(before, old.name) !== 'configMap') return 'may hold data or a Secret';
  if (!mount) return null;
  const type = getVolumeType(after, mount.name);
  if (type !== 'emptyDir' && type !== 'configMap') return 'would mount neither an emptyDir nor a ConfigMap';
  const { containers = [], initContainers = [] } = (before as WorkloadObject).spec?.template.spec ?? {};
  const isUsed = [...containers, ...initContainers].some((one) =>
    one.volumeMounts?.some(({ name }) => name === mount.name),
  );
  const isOwn = listMounts(before, path).some(
    (one) => one.name === mount.name && !one.readOnly && !one.subPath && !one.subPathExpr,
  );
  if (type === 'emptyDir' && isUsed && !isOwn) return 'would widen access to an emptyDir that is in use';
  const place = normalize(mount.mountPath ?? '');
  if (RESERVED_PATH.test(place)) return 'is a path that Kubernetes mounts';
  const taken = [
    ...listMounts(before, path).filter(({ name }) => getVolumeType(before, name) !== 'configMap'),
    ...listMounts(after, path).filter(({ name }) => getVolumeType(after, name) === 'secret'),
  ].map(({ mountPath }) => mountPath);
  const devices = (getContainer(before, path).volumeDevices ?? []).map(({ devicePath }) => devicePath);
  const other = [...taken, ...devices].map(normalize).find((one) => isWithin(one, place) || isWithin(place, one));
  return other ? `would overlap ${other}, which may hold data, a Secret or the host's files` : null;
}
