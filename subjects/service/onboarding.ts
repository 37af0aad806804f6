import { MedicError } from '../../src/domain/errors.js';
import { type Finding, fix, ok, unreachable } from '../../src/domain/finding.js';
import { instant } from '../../src/domain/ids.js';
import { gap, known } from '../../src/domain/monitor/reading.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { explainMissingExitCode, runAndCollect } from '../../src/host/collect.js';
import type { Host } from '../../src/host/host.js';
import { createKubernetesClient } from '../../src/kubernetes/client.js';
import type { Onboarding } from '../../src/subject/onboarding.js';
import type { Env } from '../../src/util/env.js';
import { buildShellScript } from '../../src/util/shell-file.js';
import { HOST_QUERY_TIMEOUT_MS } from '../shared/processes/observe.js';
import { buildLayout } from './layout.js';
import { probeConnection } from './observe/port.js';
import { explainNoExec } from './pod-shell.js';
import type { ServiceSettings } from './settings.js';
import type { NodeLayout, ServiceLayout } from './state.js';

/** A service must be described in medic.yaml, because Medic cannot discover it from command-line flags. */
export const SERVICE_ONBOARDING: Onboarding<ServiceSettings> = {
  unreadable: 'MEDIC_SERVICE_UNREADABLE',
  fromCommandLine: rejectDiscovery,
  draftConfig: rejectDiscovery,
  async probe(settings, { now }) {
    const { state, seen } = await checkNodes(settings);
    const origin = { at: instant(now()), source: 'TCP probe' };
    return state === 'ok' ? known(seen, origin) : gap(seen, origin);
  },
  checkCredentials: async () => {},
  listHosts(settings) {
    const services = buildLayout(settings).nodes.flatMap(({ service }) => service ?? []);
    return settings.hosts.map((host) => ({
      ...host,
      services: services.filter((service) => service.host === host.name).map(({ name }) => name),
    }));
  },
  diagnose: async (settings, { env }) => [await checkNodes(settings), ...(await checkExec(settings, env))],
  async examineHosts(settings, hosts) {
    const { name, nodes } = buildLayout(settings);
    const findings = nodes.map((node) => {
      const host = hosts.get(node.host);
      return host
        ? checkNodeAccess(`${name} node ${node.name}`, node, { host, repairs: settings.autonomy !== 'observe' })
        : [];
    });
    return (await Promise.all(findings)).flat();
  },
};

function rejectDiscovery(): never {
  throw new MedicError(
    'MEDIC_USAGE',
    'Medic cannot discover nodes automatically for `type: service`',
    'Describe the service in medic.yaml: see docs/services.md.',
  );
}

const checkNodes = async (settings: ServiceSettings): Promise<Finding> =>
  settings.kubernetes
    ? ok(`${settings.name} nodes`, `the pods of ${settings.kubernetes.workloads.join(', ')}`)
    : checkPorts(buildLayout(settings));

/** The permission is optional, so lacking it is not an error. */
async function checkExec({ name, kubernetes, exec, operations }: ServiceSettings, env: Env): Promise<Finding[]> {
  if (!kubernetes || (exec ?? operations) === undefined) return [];
  const check = `${name} commands in pods`;
  const reason =
    exec === false
      ? 'the service or its pack sets `exec: false`'
      : await explainNoExec(createKubernetesClient(kubernetes, env), kubernetes.namespace);
  const seen = `${reason}, so checks that run a command are unknown, and operations cannot run. See packs/README.md#in-pods`;
  return [reason ? { check, state: 'absent', seen } : ok(check, `pods/exec is granted in ${kubernetes.namespace}`)];
}

async function checkPorts({ name, nodes, minUp }: ServiceLayout): Promise<Finding> {
  const failures = await Promise.all(
    nodes.map(async ({ name: node, hostname, port, address }) => {
      const connection =
        port === undefined ? null : await probeConnection(hostname, port, DEFAULT_WATCH.real.requestMs);
      return connection && connection.kind !== 'open' ? [`${node} at ${address}: ${connection.reason}`] : [];
    }),
  );
  const seen = [`${formatCountWithNoun(nodes.length, 'node')}, ${minUp} must stay up`, ...failures.flat()].join('; ');
  return (failures.flat().length === 0 ? ok : unreachable)(`${name} nodes`, seen);
}

/** An unreachable host is reported separately, by the host check. */
async function checkNodeAccess(
  check: string,
  { logFiles, configFiles, dataDirs, service }: NodeLayout,
  { host, repairs }: { readonly host: Host; readonly repairs: boolean },
): Promise<readonly Finding[]> {
  const files = [...logFiles, ...configFiles];
  const needsRoot = repairs && service && !service.sudo && !service.engine && !service.systemd;
  // In the order of the script's tests.
  const advice = [
    ...files.map(
      (file) => `${file} is missing or not readable: correct the path, or add the user to the file's group (often adm)`,
    ),
    ...dataDirs.map((directory) => `the data directory ${directory} does not exist`),
    ...(needsRoot ? [`only root can start ${service.name}: set \`access: restart\` on the host`] : []),
  ];
  if (advice.length === 0) return [];
  const command = buildShellScript('subjects/service/check-paths.sh', {
    files,
    data_dirs: dataDirs,
    needs_root: Boolean(needsRoot),
  });
  const { outcome, output } = await runAndCollect(host, {
    command,
    timeoutMs: 2 * HOST_QUERY_TIMEOUT_MS,
    maxBytes: 4_096,
    canShareConnection: true,
  });
  if (outcome.failure !== null) return [];
  if (outcome.exitCode !== 0)
    return [unreachable(check, `its paths could not be tested: ${explainMissingExitCode(outcome) ?? output}`)];
  const failed = advice.filter((_, index) => output.split('\n').includes(`failed ${index}`));
  if (failed.length > 0) return [fix(check, failed.join('; '))];
  return [ok(check, `${formatCountWithNoun(files.length, 'file')} readable`)];
}
