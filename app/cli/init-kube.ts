import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { V1DaemonSet, V1Deployment, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { parse, stringify } from 'yaml';
import type { PodSettings } from '../../src/config/kubernetes.js';
import { createNamer, type DraftedSubject, toShortName } from '../../src/config/render-config.js';
import { MedicError } from '../../src/domain/errors.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { createKubernetesClient, type KubernetesClient } from '../../src/kubernetes/client.js';
import { KubernetesError, listObjects } from '../../src/kubernetes/objects.js';
import type { SubjectDraft } from '../../src/subject/onboarding.js';
import type { Env } from '../../src/util/env.js';
import { draftKubernetesSubjects, type KubernetesDraft } from '../../subjects/shared/kubernetes-drafts.js';
import type { TidbCluster } from '../../subjects/shared/pods/observe/objects.js';
import type { FleetSubject } from '../config/subject.js';
import type { Screen } from './screen.js';

export interface KubeOptions {
  /** The name of the only service, or the prefix of each name. */
  readonly subject?: string;
  /** The services of the file that the draft is added to. */
  readonly existing: readonly FleetSubject[];
  readonly kubeconfig?: string;
  readonly context?: string;
}

interface Kubeconfig {
  readonly file: string;
  readonly context: string;
}

const TARGET = /^([a-z0-9][a-z0-9-]{0,62})(?:\/([a-z0-9][a-z0-9.-]{0,252}))?$/;
const MAX_LISTED_CHOICES = 10;
const MAX_SERVICES = 500;
const KINDS = 'StatefulSet, Deployment, DaemonSet, TidbCluster or pod without a controller';

interface Found extends KubernetesDraft {
  readonly namespace: string;
}

/** Drafts an entry for each service in `targets`, which are `NAMESPACE` or `NAMESPACE/NAME`. */
export async function draftFromKubernetes(
  targets: readonly string[],
  options: KubeOptions,
  screen: Screen,
): Promise<readonly DraftedSubject[]> {
  const parsed = targets.map(parseTarget);
  const kubeconfig = await resolveKubeconfig(options, process.env);
  const client = createKubernetesClient({ kubeconfig }, process.env);
  const declared = options.existing.flatMap((service) => (service as PodSettings).kubernetes ?? []);
  // An entry without a kubeconfig may be for this cluster, because that line is removed before Medic is deployed.
  const inCluster = declared.filter(
    (one) => !one.kubeconfig || !kubeconfig || isDeepStrictEqual(one.kubeconfig, kubeconfig),
  );
  const found: Found[] = [];
  for (const { namespace, name } of parsed) {
    const drafts = draftKubernetesSubjects(namespace, await listWorkloads(client, namespace, screen));
    if (drafts.length === 0 && name === undefined && parsed.length > 1) {
      screen.err(`left out the namespace ${namespace}: it has no ${KINDS}`);
      continue;
    }
    for (const draft of chooseDrafts(drafts, namespace, name)) {
      const isKnown = [...inCluster, ...found].some(
        (one) => one.namespace === namespace && one.workloads.some((workload) => draft.workloads.includes(workload)),
      );
      const isIdle = draft.idle !== undefined && name === undefined && (drafts.length > 1 || parsed.length > 1);
      if (isKnown || isIdle)
        screen.err(`left out ${namespace}/${draft.name}: it is ${isKnown ? 'already monitored' : draft.idle}`);
      else found.push({ ...draft, namespace });
    }
  }
  if (found.length > MAX_SERVICES)
    throw new MedicError(
      'MEDIC_USAGE',
      `there are ${found.length} services, but Medic drafts at most ${MAX_SERVICES}`,
      'Pass fewer namespaces, or NAMESPACE/NAME.',
    );
  return nameServices(found, options).map((one) => ({
    name: one.name,
    type: one.type,
    sketch: toSketch(one, kubeconfig),
  }));
}

function parseTarget(target: string) {
  const [, namespace, name] = TARGET.exec(target) ?? [];
  if (namespace) return { namespace, name };
  throw new MedicError('MEDIC_USAGE', `--kube must be NAMESPACE or NAMESPACE/NAME, not \`${toOneLine(target, 80)}\``);
}

/** A name that occurs twice gets its namespace. `--service` names the only service, or the only stateful one. */
function nameServices(found: readonly Found[], { subject, existing }: KubeOptions): readonly Found[] {
  const stateful = found.filter(({ workloads }) => /^(statefulset|tidbcluster)\//.test(workloads[0] ?? ''));
  const [main] = [found, stateful].find(({ length }) => length === 1) ?? [];
  const claimName = createNamer(existing.map(({ name }) => name));
  return found.map((one) => {
    if (subject !== undefined && one === main) return { ...one, name: subject };
    const isShared = [...existing, ...found].some((other) => other !== one && other.name === one.name);
    const parts = [subject, isShared && one.namespace, one.name].filter(Boolean);
    return { ...one, name: claimName(toShortName(parts.join('-'), 'c')) };
  });
}

function toSketch({ namespace, workloads, lines, summary }: Found, kubeconfig?: Kubeconfig): SubjectDraft {
  const kubernetes = [
    'kubernetes:',
    `  namespace: ${toFlowYaml(namespace)}`,
    `  workloads: ${toFlowYaml(workloads)}`,
    ...(kubeconfig
      ? [
          '  # Remove this line if Medic runs in the cluster, to use its service account:',
          `  kubeconfig: ${toFlowYaml(kubeconfig)}`,
        ]
      : []),
  ];
  const from = `the Kubernetes namespace ${namespace}`;
  return { from, summary, hosts: [], lines: [...kubernetes, ...lines] };
}

/**
 * Chooses the kubeconfig file that kubectl would use, or none inside a pod. The result always names a context, so that
 * a later `kubectl config use-context` cannot point Medic at another cluster.
 */
async function resolveKubeconfig(options: KubeOptions, env: Env): Promise<Kubeconfig | undefined> {
  const [given, another] = options.kubeconfig
    ? [options.kubeconfig]
    : (env.KUBECONFIG ?? '').split(delimiter).filter(Boolean);
  if (another)
    throw new MedicError('MEDIC_USAGE', 'KUBECONFIG lists several files', 'Choose one with `--kubeconfig FILE`.');
  if (!given && !options.context && env.KUBERNETES_SERVICE_HOST) return undefined;
  const file = resolve(given ?? join(env.HOME ?? homedir(), '.kube/config'));
  const context = options.context ?? (await readCurrentContext(file));
  return { file, context };
}

async function readCurrentContext(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    throw new MedicError('MEDIC_USAGE', `cannot read the kubeconfig ${file} (${code})`, 'Pass `--kubeconfig FILE`.');
  });
  try {
    const context: unknown = parse(text, { logLevel: 'error' })?.['current-context'];
    if (typeof context === 'string' && context !== '') return context;
  } catch {
    // Leave out the YAML parser's message, because it quotes the kubeconfig, which contains credentials.
    throw new MedicError(
      'MEDIC_USAGE',
      `the kubeconfig ${file} is not valid YAML`,
      'Check the file with `kubectl config view`.',
    );
  }
  throw new MedicError('MEDIC_USAGE', `the kubeconfig ${file} has no current context`, 'Pass `--context NAME`.');
}

async function listWorkloads(client: KubernetesClient, namespace: string, screen: Screen) {
  const list = <T>(api: string, resource: string) =>
    listObjects<T>(client, `/${api === 'v1' ? 'api' : 'apis'}/${api}/namespaces/${namespace}/${resource}`);
  const listIfAllowed = <T>(resource: string, api = 'apps/v1') =>
    list<T>(api, resource).catch((error: unknown) => {
      if (!(error instanceof KubernetesError && error.status === 403)) throw error;
      screen.err(`left out the ${resource} of ${namespace}: this account may not list them`);
      return [];
    });
  try {
    const statefulSets = await list<V1StatefulSet>('apps/v1', 'statefulsets');
    // List `TidbCluster` resources only if a StatefulSet is owned by such a resource. This way, users without TiDB
    // Operator need neither its CRDs nor permission to list them.
    const isOperated = statefulSets.some(({ metadata }) =>
      metadata?.ownerReferences?.some(({ kind }) => kind === 'TidbCluster'),
    );
    return {
      statefulSets,
      deployments: await listIfAllowed<V1Deployment>('deployments'),
      daemonSets: await listIfAllowed<V1DaemonSet>('daemonsets'),
      pods: await listIfAllowed<V1Pod>('pods', 'v1'),
      tidbClusters: isOperated ? await list<TidbCluster>('pingcap.com/v1alpha1', 'tidbclusters') : [],
    };
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    throw new MedicError(
      'MEDIC_SERVICE_UNREADABLE',
      error.message,
      `Check that \`kubectl get statefulsets --namespace ${namespace}\` works.`,
    );
  }
}

function chooseDrafts(
  drafts: readonly KubernetesDraft[],
  namespace: string,
  name?: string,
): readonly KubernetesDraft[] {
  const getNames = ({ workloads }: KubernetesDraft) => workloads.map((workload) => workload.replace(/^\w+\//, ''));
  const matches = drafts.filter((draft) => name === undefined || getNames(draft).includes(name));
  if (matches.length > 0) return matches;
  const problem = `the namespace ${namespace} has no ${KINDS}${name === undefined ? '' : ` named ${name}`}`;
  const choices = drafts
    .slice(0, MAX_LISTED_CHOICES)
    .map((draft) => `\`--kube ${namespace}/${getNames(draft)[0]}\` (${draft.summary})`);
  const more = drafts.length > MAX_LISTED_CHOICES ? `, or one of ${drafts.length - MAX_LISTED_CHOICES} more` : '';
  throw new MedicError(
    'MEDIC_USAGE',
    problem,
    choices.length > 0
      ? `Choose ${choices.join(', ')}${more}.`
      : 'List the workloads with `kubectl get statefulsets,deployments,daemonsets --all-namespaces`.',
  );
}

const toFlowYaml = (value: unknown): string => stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim();
