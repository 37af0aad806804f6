import {
  CHANGE_TEXT_LIMITS,
  type LoggedChange,
  UNKNOWN_ENVIRONMENT,
} from '../../../../src/domain/change-log/logged-change.js';
import type { Workload } from '../../../../src/domain/dispatch/alert-labels.js';
import { findNamedWorkload, sortBySeverity, type Violation } from '../../../../src/domain/monitor/violation.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { redact } from '../../../../src/domain/text/redact.js';
import type { SeenChange } from '../../../../src/evidence/seen-changes.js';
import type { KubernetesClient } from '../../../../src/kubernetes/client.js';
import { getObject, ignoreMissing } from '../../../../src/kubernetes/objects.js';
import { withShortTimeout } from '../../../../src/kubernetes/reader.js';
import { readReconciler } from '../../../../src/kubernetes/reconciler.js';
import { findScopeRefusal, type KubernetesScope } from '../../../../src/tools/kubernetes/scope.js';
import { hashText } from '../../../../src/util/hash-text.js';
import { buildPath, type WorkloadObject } from './objects.js';
import { readRevisions } from './revisions.js';
import { listRollouts, listSyncs } from './rollouts.js';

interface Deps {
  readonly client: KubernetesClient;
  readonly scope: KubernetesScope;
  readonly environment: string | undefined;
  readonly secrets: readonly string[];
  readonly now: () => number;
}

const KINDS = ['deployment', 'statefulset', 'daemonset'] as const;
const MAX_WORKLOADS = 3;
/** Every turn of a ticket asks. */
const RECONCILER_AGE_MS = 15_000;

/**
 * Reads the last day's rollouts and syncs of the workloads that alerts name. Nothing monitors those, so they are not in
 * the change log.
 *
 * @throws KubernetesError
 */
export async function readAlertChanges(violations: readonly Violation[], deps: Deps): Promise<readonly LoggedChange[]> {
  const named = sortBySeverity(violations).flatMap((violation) => {
    const workload = findNamedWorkload(violation);
    const name = KINDS.some((kind) => kind === workload?.kind) ? workload?.name : workload?.owner;
    if (!workload || !name || findScopeRefusal(deps.scope, { namespace: workload.namespace, name })) return [];
    return [[`${workload.namespace}/${name}`, { ...workload, name }] as const];
  });
  const found = [...new Map(named)].slice(0, MAX_WORKLOADS).map(async ([service, workload]) => {
    const changes = await readChanges(workload, { ...deps, client: withShortTimeout(deps.client) });
    return changes.map((change) => toEntry(change, service, deps));
  });
  return (await Promise.all(found)).flat();
}

async function readChanges(
  { namespace, name, kind: named }: Workload & { readonly name: string },
  { client, now }: Deps,
) {
  // A pod's name does not always show what controls it.
  for (const kind of KINDS.filter((one) => one === named || !KINDS.some((other) => other === named))) {
    const object = await getObject<WorkloadObject>(client, buildPath(namespace, `${kind}s`, name)).catch(ignoreMissing);
    if (!object) continue;
    const [revisions, reconciler] = await Promise.all([
      readRevisions({ client, namespace }, { kind, object }),
      readReconciler(client, object.metadata, { now, maxAgeMs: RECONCILER_AGE_MS }),
    ]);
    return [
      ...listRollouts({ kind, name, object, revisions }, now()),
      ...(reconciler ? listSyncs(reconciler, now()) : []),
    ];
  }
  return [];
}

function toEntry(
  change: SeenChange,
  service: string,
  { environment = UNKNOWN_ENVIRONMENT, secrets }: Deps,
): LoggedChange {
  const { key, at, notBefore, kind, summary, changedBy, source = 'Kubernetes' } = change;
  const clean = (text: string, max: number) => toOneLine(redact(text, { known: secrets }).text, max);
  const [revision, previousRevision, author] = [
    change.revision,
    change.previousRevision,
    change.author ?? changedBy,
  ].map((text) => text && clean(text, CHANGE_TEXT_LIMITS.name));
  const text = clean(summary, CHANGE_TEXT_LIMITS.summary);
  return {
    id: hashText(`${service} ${key}`),
    at,
    notBefore,
    environment,
    kind,
    summary: text,
    source,
    service,
    revision,
    previousRevision,
    author,
  };
}
