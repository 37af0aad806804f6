import type { SubjectKubernetesConfig } from '../../../src/config/kubernetes.js';
import { type Finding, fix, ok, unreachable } from '../../../src/domain/finding.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { createKubernetesClient } from '../../../src/kubernetes/client.js';
import { KubernetesError } from '../../../src/kubernetes/objects.js';
import {
  listMissingPermissions,
  OBSERVE_PERMISSIONS,
  type Permission,
  REPAIR_PERMISSIONS,
} from '../../../src/kubernetes/permissions.js';
import { createObjectReader } from '../../../src/kubernetes/reader.js';
import { readReconciler } from '../../../src/kubernetes/reconciler.js';
import type { Env } from '../../../src/util/env.js';
import { describeReadiness } from './lookup.js';
import { createPodWatcher } from './observe/directory.js';
import { openPodMemory } from './observe/memory.js';
import { buildPath, type WorkloadObject } from './observe/objects.js';
import { POD_TIMINGS } from './observe/pod-health.js';
import type { Workload } from './state.js';

interface SubjectInPods {
  readonly name: string;
  readonly autonomy: string;
  readonly kubernetes: SubjectKubernetesConfig;
}

/** Checks that the workloads can be read, and lists the permissions that Medic lacks for observing and for repairing. */
export async function examineKubernetes({ name, autonomy, kubernetes }: SubjectInPods, env: Env): Promise<Finding[]> {
  const { namespace } = kubernetes;
  const client = createKubernetesClient(kubernetes, env);
  const reader = createObjectReader(client, { now: Date.now, sampleMs: DEFAULT_WATCH.real.sampleMs });
  const deps = {
    client,
    reader,
    namespace,
    memory: openPodMemory(undefined),
    timings: POD_TIMINGS.real,
    now: Date.now,
  };
  const workloads = await createPodWatcher(kubernetes.workloads, deps).read(false);
  const hasOperator =
    kubernetes.workloads.some((one) => one.startsWith('tidbcluster/')) ||
    (workloads.known && workloads.value.some(({ owner }) => owner?.component));

  async function checkRole(role: string, permissions: readonly Permission[]): Promise<Finding> {
    const check = `${name} permissions to ${role}`;
    const needed = permissions.filter(({ operatorOnly }) => hasOperator || !operatorOnly);
    const missing = await listMissingPermissions(client, namespace, needed);
    if (missing.length === 0) return ok(check, `all ${needed.length} granted in ${namespace}`);
    const list = missing.map(({ verb, resource, group }) => `${verb} ${resource}${group && `.${group}`}`).join(', ');
    const seen = `missing in ${namespace}: ${list}`;
    return role === 'repair' && autonomy === 'observe'
      ? { check, state: 'absent', seen: `${seen} (not needed: \`autonomy: observe\` disables repairs)` }
      : fix(check, `${seen}. Bind the ${role} role: see deploy/README.md#roles`);
  }

  async function checkReconciler({ kind, name: workload, managedBy }: Workload): Promise<Finding[]> {
    if (!managedBy || kind === 'pod') return [];
    const { metadata } = await reader.get<WorkloadObject>(buildPath(namespace, `${kind}s`, workload), { age: 'fresh' });
    const found = await readReconciler(client, metadata, deps);
    if (!found) return [];
    const check = `${name} ${found.tool} ${found.kind} ${found.name}`;
    if (!found.unread) return [ok(check, found.source?.repositoryUrl ?? 'no Git repository is known')];
    const seen = `its syncs and repository are unknown (${found.unread}). See \`rbac.reconcilers\` in deploy/README.md#roles`;
    return [{ check, state: 'absent', seen }];
  }

  try {
    const roles = await Promise.all([
      checkRole('observe', OBSERVE_PERMISSIONS),
      checkRole('repair', REPAIR_PERMISSIONS),
    ]);
    if (!workloads.known) return [fix(`${name} workloads`, workloads.reason), ...roles];
    const reconcilers = (await Promise.all(workloads.value.map(checkReconciler))).flat();
    const distinct = new Map(reconcilers.map((one) => [one.check, one])).values();
    return [ok(`${name} workloads`, describeReadiness(workloads.value)), ...roles, ...distinct];
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    return [unreachable(`${name} workloads`, `${client.location}: ${error.message}`)];
  }
}
