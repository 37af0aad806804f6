import { z } from 'zod';
import type { Change } from '../domain/changes/change.js';
import type { HostChange, ServiceChange } from '../domain/changes/prepared.js';
import { CONTAINER_KINDS } from './kinds/containers.js';
import { FILE_KINDS } from './kinds/files.js';
import type { ChangeKind, ChangeOf, HostKind, ServiceKind } from './kinds/kind.js';
import { mount } from './kinds/mount.js';
import { NETWORK_KINDS } from './kinds/network.js';
import { OBJECT_KINDS } from './kinds/objects.js';
import { OPERATION_KINDS } from './kinds/operations.js';
import { PERMISSION_KINDS } from './kinds/permissions.js';
import { SETTING_KINDS } from './kinds/settings.js';
import { signalProcess } from './kinds/signal.js';
import { UNIT_KINDS } from './kinds/units.js';

const HOST_KINDS: { readonly [K in HostChange['kind']]: HostKind<ChangeOf<K>> } = {
  ...FILE_KINDS,
  ...PERMISSION_KINDS,
  ...UNIT_KINDS,
  'signal-process': signalProcess,
  ...CONTAINER_KINDS,
  ...NETWORK_KINDS,
  mount,
};

const SERVICE_KINDS: { readonly [K in ServiceChange['kind']]: ServiceKind<ChangeOf<K>> } = {
  ...SETTING_KINDS,
  ...OPERATION_KINDS,
};

/** Every kind of typed change. `README.md` shows how to add one. */
export const CHANGE_KINDS: Readonly<Record<Change['kind'], ChangeKind>> = {
  ...HOST_KINDS,
  ...SERVICE_KINDS,
  ...OBJECT_KINDS,
};

export const getHostKind = ({ kind }: HostChange): HostKind => HOST_KINDS[kind];

export const getServiceKind = ({ kind }: ServiceChange): ServiceKind<ServiceChange> => SERVICE_KINDS[kind];

/** Builds a schema that accepts the given kinds, of which there must be at least one. */
export function buildChangeSchema(kinds: readonly ChangeKind[]): z.ZodType<Change> {
  const schemas = kinds.map(({ schema }) => schema);
  return z.discriminatedUnion('kind', schemas as [ChangeKind['schema'], ...ChangeKind['schema'][]]);
}

export const ChangeSchema = buildChangeSchema(Object.values(CHANGE_KINDS));
