import type { KubernetesConfig } from '../config/kubernetes.js';
import { MAX_QUERY_OUTPUT_BYTES } from '../domain/diagnosis/probe-verdict.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { createKubernetesClient } from '../kubernetes/client.js';
import { KubernetesError } from '../kubernetes/objects.js';
import { type CommandClass, READ } from '../policy/classifier.js';
import { KUBECTL_PATH } from '../policy/kubectl.js';
import { type HttpResult, noResponse } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import { runKubectl } from './kubernetes/command.js';
import { describeObject } from './kubernetes/describe.js';
import { readLog } from './kubernetes/logs.js';
import { type KubectlRead, parseKubectl } from './kubernetes/parse.js';
import { parseResourcePath, type Reader, readTable, toUrl } from './kubernetes/read.js';
import { findScopeRefusal, type KubernetesScope, listsSecretNames } from './kubernetes/scope.js';
import { formatKubernetesTable, summarizeTable } from './kubernetes/table.js';
import type { Tool } from './tool.js';
import { describeUnexpectedResponse } from './web.js';

export const KUBERNETES = 'kubernetes';

/** `command` is what follows `kubectl`. */
export const buildKubectlQuery = (command: string): HttpCall => ({
  kind: 'http',
  api: KUBERNETES,
  method: 'GET',
  path: `${KUBECTL_PATH}?command=${encodeURIComponent(command)}`,
});

// Names may not contain `%`. The API server decodes `%2F`, so such a name could reach a subresource such as `exec`.
const LOG_PATH = /^\/api\/v1\/namespaces\/[^/%]+\/pods\/[^/%]+\/log$/;
/** A list or an object of any kind, but no subresource. `watch` and `proxy` are old prefixes for other paths. */
const OBJECT_PATH =
  /^\/(api|apis\/[^/%]+)\/[^/%]+\/(namespaces\/[^/%]+\/)?(?!(watch|proxy)(\/|$))[a-z\d-]+(\/[^/%]+)?$/;
const READ_ONLY_PATHS = [OBJECT_PATH, LOG_PATH, new RegExp(`^${KUBECTL_PATH}$`)];

/** The tool is read-only, whatever the account's permissions. */
export function createKubernetes(
  settings: KubernetesConfig,
  env: Env,
  scope: KubernetesScope = { workloads: [] },
): Tool {
  const { namespace, operator, see } = settings;
  const client = createKubernetesClient(settings, env);
  const classify = ({ path }: HttpCall): CommandClass => {
    const reason = findRefusal(path, scope, namespace);
    return reason ? { kind: 'forbidden', reason } : READ;
  };
  const own = `/api/v1/namespaces/${namespace}`;
  return {
    name: KUBERNETES,
    endpoint: client.endpoint,
    reads: READ_ONLY_PATHS.map((path) => ({ api: KUBERNETES, method: 'GET', path, classify })),
    first: [
      '/api/v1/namespaces/{{namespace}}/pods',
      '/api/v1/namespaces/{{namespace}}/events?fieldSelector=type%3DWarning&limit=50',
      ...operator.map((resource) => `/apis/${getApiGroup(resource)}/v1alpha1/namespaces/${namespace}/${resource}`),
    ],
    defaults: { namespace },
    async request({ path }, signal, secrets = []) {
      const reader = { client, scope, signal };
      if (isCommand(path)) {
        const reads = parseKubectl(getCommand(path));
        return reads.ok ? runKubectl(reader, reads.value, { namespace, secrets }) : noResponse(reads.why);
      }
      if (isLog(path)) return answerLog(reader, path, secrets);
      const { answer, table } = await readTable(reader, path);
      if (!table) return answer;
      const whole = parseResourcePath(path).name
        ? table.rows.map(({ object }) => describeObject(reader, path, object))
        : [];
      return {
        ...answer,
        body: [formatKubernetesTable(table, getRowLimit(path)), ...(await Promise.all(whole))].join('\n\n'),
      };
    },
    describe: ({ path }, body) =>
      isLog(path) || isCommand(path) || !/^[A-Z]/.test(body)
        ? null
        : summarizeTable(body, getSingularResourceName(path)),
    getViewLink: ({ path }) => see ?? (isCommand(path) ? null : toKubectlCommand(path)),
    async checkStatus() {
      const { answer, table } = await readTable({ client, scope }, `${own}/pods`);
      if (answer.failure) throw new Error(answer.failure);
      if (!table)
        throw new Error(
          describeUnexpectedResponse(`a Kubernetes API that allows reading pods in ${namespace}`, answer),
        );
      return `${client.location}, ${formatCountWithNoun(table.rows.length, 'pod')} in ${namespace}`;
    },
    usage: () =>
      `\`${KUBERNETES}\` runs kubectl get, describe, logs, events, top, rollout status or history, auth can-i and api-resources, on any kind, but lists Secrets only by name: GET ${KUBECTL_PATH}?command=describe svc/NAME. The namespace is ${namespace} unless you pass -n. You can pipe to grep, head, tail, sort, uniq, wc, cut, awk, sed and jq, and \`logs POD | grep\` or \`| head\` reads the whole log. API paths such as ${own}/pods also work.`,
  };
}

const getApiGroup = (resource: string): string => (resource === 'tidbclusters' ? 'pingcap.com' : 'core.pingcap.com');

async function answerLog(reader: Reader, path: string, secrets: readonly string[]): Promise<HttpResult> {
  try {
    const { text, gaps } = await readLog(reader, path, { filters: [], secrets, maxChars: MAX_QUERY_OUTPUT_BYTES });
    return { status: 200, body: text, node: null, ...(gaps.length > 0 && { failure: gaps.join('; ') }) };
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    const { status, message } = error;
    return status === null ? noResponse(message) : { status, body: message.replace(/^HTTP \d+: /, ''), node: null };
  }
}

function findCommandRefusal(read: KubectlRead, scope: KubernetesScope, own: string): string | null {
  const {
    verb,
    objects,
    options: { namespace = own },
  } = read;
  const places = objects.map(({ kind, name }) =>
    verb === 'auth can-i' || listsSecretNames(read, kind) ? { name } : { kind, name },
  );
  return [{}, ...places].map((one) => findScopeRefusal(scope, { ...one, namespace })).find(Boolean) ?? null;
}

function findRefusal(path: string, scope: KubernetesScope, own: string): string | null {
  if (isCommand(path)) {
    const reads = parseKubectl(getCommand(path));
    return reads.ok
      ? (reads.value.map((read) => findCommandRefusal(read, scope, own)).find(Boolean) ?? null)
      : reads.why;
  }
  if ([...toUrl(path).searchParams].some(([key, value]) => /^(watch|follow)$/.test(key) && !/^(false|0)$/.test(value)))
    return 'a watch or follow request streams indefinitely';
  const { resource: kind, ...place } = parseResourcePath(path);
  return findScopeRefusal(scope, { kind, ...place });
}

const isCommand = (path: string): boolean => toUrl(path).pathname === KUBECTL_PATH;

const getCommand = (path: string): string => toUrl(path).searchParams.get('command') ?? '';

const isLog = (path: string): boolean => LOG_PATH.test(toUrl(path).pathname);

function getRowLimit(path: string): number | undefined {
  const limit = Number(toUrl(path).searchParams.get('limit'));
  return limit >= 1 ? limit : undefined;
}

const getSingularResourceName = (path: string): string =>
  parseResourcePath(path).resource === 'events' ? 'event' : parseResourcePath(path).resource.replace(/s$/, '');

function formatLogFlags(query: URLSearchParams): string {
  const container = query.get('container') ?? '';
  const containerFlag = /^[a-z0-9-]+$/.test(container) ? ` --container ${container}` : '';
  return `${containerFlag}${query.get('previous') === 'true' ? ' --previous' : ''}`;
}

function toKubectlCommand(path: string): string {
  const { group, namespace, resource, name } = parseResourcePath(path);
  const where = namespace ? ` --namespace ${namespace}` : '';
  if (isLog(path)) return `kubectl logs${where} ${name}${formatLogFlags(toUrl(path).searchParams)}`;
  return `kubectl get${where} ${resource}${group ? `.${group}` : ''}${name ? ` ${name}` : ''}`;
}
