import { type CommandClassifier, type HttpClassifier, READ, UNKNOWN_MUTATION } from '../../src/policy/classifier.js';
import { buildDataGuard } from '../../src/policy/classifiers/data-guard.js';
import { createProcessManager } from './processes.js';
import { findNode } from './state/nodes.js';
import type { NodeLayout, ServiceLayout, ServiceState } from './state.js';

/** Builds the classifiers for a service. `getState` returns the latest cluster state, which has the process IDs. */
export const buildCommandClassifiers = (
  layout: ServiceLayout,
  getState: () => ServiceState | null,
): readonly CommandClassifier[] => [
  buildDataGuard(layout.name, (host) => listNodesOnHost(layout, host).flatMap(({ dataDirs }) => dataDirs)),
  buildKillClassifier(layout, getState),
  ...createProcessManager(layout).rows,
];

/** `host` is `null` if a wrapper such as `ssh` runs the command elsewhere, so any node could be affected. */
const listNodesOnHost = ({ nodes }: ServiceLayout, host: string | null): readonly NodeLayout[] =>
  nodes.filter((node) => host === null || node.host === host);

/** A signal to a node's main process or its process group counts as taking the node out of service. */
const buildKillClassifier = (layout: ServiceLayout, getState: () => ServiceState | null): CommandClassifier => ({
  program: 'kill',
  classify({ words }, host) {
    const state = getState();
    if (!state || words[1]?.text === '-0' || words.some(({ dynamic, multi }) => dynamic || multi)) return null;
    const pids = words.slice(words[1]?.text.startsWith('-') ? 2 : 1).map(({ text }) => Math.abs(Number(text)));
    const nodes = listNodesOnHost(layout, host).flatMap(({ name }) => {
      const process = findNode(state, name)?.process;
      return process?.known && pids.includes(process.value.pid ?? -1) ? [name] : [];
    });
    return nodes.length > 0
      ? { ...UNKNOWN_MUTATION, influence: { touches: nodes, takesAway: nodes, unknown: true } }
      : null;
  },
});

/** The API name assigned to each node's `host:port`. It selects the classifiers for HTTP requests to that address. */
export const SERVICE_API = 'service';

/** Medic does not know a service's API, so only the conventional status paths count as read-only. */
export const HTTP_CLASSIFIERS: readonly HttpClassifier[] = [
  {
    api: SERVICE_API,
    method: 'GET',
    path: /^\/(healthz?|livez|readyz?|metrics|ping|status|version)?$/,
    classify: () => READ,
  },
];
