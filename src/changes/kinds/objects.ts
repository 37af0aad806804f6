import { z } from 'zod';
import { line, MAX_EDIT_LENGTH, MAX_EDITS, text } from './fields.js';
import type { ChangeKind, ChangeOf } from './kind.js';

/*
 * Changes to Kubernetes objects share one guard, preparation and rollback, in `subjects/shared/pods/changes/`, which
 * judge the result of a dry run. `desired.ts` there says what each kind asks of its object.
 */

const MAX_FIELDS = 50;
export const MAX_REPLICAS = 1_000;

const object = z.string().regex(/^[a-zA-Z][\w.-]{0,99}\/[a-z0-9][a-z0-9.:-]{0,252}$/, 'must be `kind/name`');
const fieldEdit = z.strictObject({
  field: line.min(1),
  value: text(MAX_EDIT_LENGTH),
  old: text(MAX_EDIT_LENGTH).min(1).optional(),
});

const restoreObject: ChangeKind<ChangeOf<'restore-object'>> = {
  schema: z.strictObject({
    kind: z.literal('restore-object'),
    object,
    fields: z.array(line.min(1)).max(MAX_FIELDS).optional(),
  }),
  needs: 'kubernetes',
  usage: 'gives fields, or all, their healthy values, and creates a deleted Service or ConfigMap again.',
  restoresHealthy: () => true,
};

const patchObject: ChangeKind<ChangeOf<'patch-object'>> = {
  schema: z.strictObject({ kind: z.literal('patch-object'), object, edits: z.array(fieldEdit).min(1).max(MAX_EDITS) }),
  needs: 'kubernetes',
  usage:
    'field is such as spec.template.spec.containers[web].image or data[app.conf]. value is JSON or text, and "null" removes the field. With old, it replaces only those whole lines. A volume claim can only grow.',
};

const scale: ChangeKind<ChangeOf<'scale'>> = {
  schema: z.strictObject({ kind: z.literal('scale'), object, replicas: z.int().min(0).max(MAX_REPLICAS) }),
  needs: 'kubernetes',
  usage: 'sets the replicas of a Deployment or StatefulSet that has no autoscaler.',
};

const restartRollout: ChangeKind<ChangeOf<'restart-rollout'>> = {
  schema: z.strictObject({ kind: z.literal('restart-rollout'), object }),
  needs: 'kubernetes',
  usage: "replaces a workload's pods, such as after a change to a ConfigMap.",
};

const rollBack: ChangeKind<ChangeOf<'roll-back'>> = {
  schema: z.strictObject({
    kind: z.literal('roll-back'),
    object,
    revision: z
      .string()
      .regex(/^[a-z0-9][a-z0-9.-]{0,252}$/, 'must be the name of a ReplicaSet or ControllerRevision')
      .optional(),
  }),
  needs: 'kubernetes',
  usage: 'returns a workload to its last good revision, or to the named ReplicaSet or ControllerRevision.',
};

const replaceClaim: ChangeKind<ChangeOf<'replace-claim'>> = {
  schema: z.strictObject({ kind: z.literal('replace-claim'), object, edits: z.array(fieldEdit).min(1).max(MAX_EDITS) }),
  needs: 'kubernetes',
  usage:
    'creates a persistentvolumeclaim that was never bound again, with edits such as to spec.storageClassName. It needs two approvers.',
};

export const OBJECT_KINDS = {
  'restore-object': restoreObject,
  'patch-object': patchObject,
  scale,
  'restart-rollout': restartRollout,
  'roll-back': rollBack,
  'replace-claim': replaceClaim,
};
