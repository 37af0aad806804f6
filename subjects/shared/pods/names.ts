/** Name of Medic's internal API for describing and repairing the pods of a monitored service. */
export const WORKLOADS_API = 'workloads';

export const POD_CHECK = 'pod-ready';
export const ROLLOUT_CHECK = 'rollout-progress';
export const SERVICE_CHECK = 'service-endpoints';

export const POD_ACTIONS = ['restart-pod', 'roll-back-revision', 'restore-configmap', 'raise-memory-limit'] as const;

export type PodActionName = (typeof POD_ACTIONS)[number];
