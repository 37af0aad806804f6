import type { Target } from '../../../../src/domain/ids.js';
import type { RepairPlan } from '../../../../src/subject/candidate.js';
import { describeEmptyDirs, formatWorkload } from '../lookup.js';
import type { ConfigChange, ConfigMapUse, Pod, TemplateChange, Workload } from '../state.js';
import type { Repair } from './requests.js';

export function buildRepairPlan(repair: Repair, workload: Workload, target: Target): RepairPlan {
  const { effect, ...rest } = describeRepair(repair, workload);
  const pods = Object.keys(repair.evict).join(', ');
  const isEvicting = repair.action !== 'restart-pod' && pods !== '';
  return {
    ...rest,
    effect: isEvicting ? `${effect}; then Medic evicts ${pods}, so that Kubernetes creates it again` : effect,
    steps: [{ kind: 'action', action: repair.action, target }],
  };
}

/** Names what is erased with the pods that a repair evicts, or that the controller replaces after it. */
export function describeErased(repair: Repair, { pods }: Workload): string | null {
  const isRolled = ({ revision }: Pod) =>
    repair.action === 'raise-memory-limit' || (repair.action === 'roll-back-revision' && revision !== repair.to);
  return describeEmptyDirs(pods.filter((pod) => Object.hasOwn(repair.evict, pod.name) || isRolled(pod)));
}

function describeRepair(repair: Repair, workload: Workload): Omit<RepairPlan, 'steps'> {
  const definition = describeDefinition(workload);
  switch (repair.action) {
    case 'restart-pod': {
      const [pod] = Object.keys(repair.evict);
      return {
        title: `restart pod ${pod}`,
        wouldHaveRefuted: `a report that shows Kubernetes already restarting ${pod}`,
        effect: repair.viaOperator
          ? `TiDB Operator moves the region leaders away from ${pod}, and then replaces the pod`
          : `Kubernetes replaces ${pod}, unless a disruption budget refuses the eviction`,
        risk: 'the problem may return in the new pod',
      };
    }
    case 'roll-back-revision':
      return {
        title: `roll back ${definition} to revision ${repair.to}`,
        wouldHaveRefuted: `a pod that stays ready on revision ${repair.from}`,
        effect: `reverts ${listTemplateChanges(workload.templateChanges)}`,
        risk: 'the older revision may not be able to read data that the newer one has written',
      };
    case 'restore-configmap': {
      const changed = workload.configMaps.filter(({ name }) => name === repair.configMap);
      return {
        title: `restore configmap/${repair.configMap}`,
        wouldHaveRefuted: 'a ConfigMap that has not changed since a pod last started successfully',
        effect: `reverts this change: ${changed.map(describeConfigChange).join()}`,
        risk: 'every edit since the last good version is lost, also for other workloads that use the ConfigMap',
      };
    }
    case 'raise-memory-limit':
      return {
        title: `raise the memory limit of ${repair.container} in ${definition} from ${repair.from} to ${repair.to}`,
        wouldHaveRefuted: 'a last termination reason other than OOMKilled',
        effect: `${workload.owner ? 'TiDB Operator' : 'Kubernetes'} recreates all pods of the workload to apply the new limit`,
        risk: 'a memory leak would reach the new limit too, and the Kubernetes nodes must have the memory to spare',
      };
  }
}

export function listRepairWarnings(repair: Repair, workload: Workload): readonly string[] {
  if (repair.action === 'restart-pod') return [];
  if (repair.action !== 'restore-configmap') return listRevertWarning(describeDefinition(workload), workload.managedBy);
  const { managedBy } = workload.configMaps.find(({ name }) => name === repair.configMap)?.current ?? {};
  return listRevertWarning(`configmap/${repair.configMap}`, managedBy);
}

/** Names the object in which a workload is defined, such as `tidbcluster/basic`. */
export const describeDefinition = (workload: Workload): string =>
  workload.owner ? `${workload.owner.kind.toLowerCase()}/${workload.owner.name}` : formatWorkload(workload);

const listRevertWarning = (object: string, managedBy: string | undefined): readonly string[] =>
  managedBy
    ? [`${managedBy} manages ${object}, so this change may be reverted unless you also make it in ${managedBy}`]
    : [];

const MAX_LISTED = 3;

export function listTemplateChanges(changes: readonly TemplateChange[]): string {
  const more = changes.length > MAX_LISTED ? [`${changes.length - MAX_LISTED} more fields`] : [];
  return [...changes.slice(0, MAX_LISTED).map(({ text }) => text), ...more].join(', ');
}

export const describeConfigChange = ({ name, changes }: ConfigMapUse): string =>
  `configmap/${name} ${changes.map(describeKeyChange).join(', ')}`;

function describeKeyChange({ key, removed, added }: ConfigChange): string {
  const [before, after] = [removed, added].map((lines) => lines.filter(Boolean).join(' | '));
  if (before && after) return `changed ${key} from "${before}" to "${after}"`;
  if (after) return `added "${after}" to ${key}`;
  if (before) return `removed "${before}" from ${key}`;
  return `changed ${key} (the change is in binary data, whitespace or redacted text)`;
}
