import type { SubjectContext } from '../../activities/subject-context.js';
import { DependencyGraph } from '../../src/drift/connections/graph.js';
import { DependencyLearner } from '../../src/drift/connections/learner.js';
import { openBaselineStore } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { groupBy } from '../../src/util/group-by.js';
import type { FleetSubject } from '../config/subject.js';
import { openJsonStore } from './json-store.js';

interface Deps {
  readonly stateDir: string;
  readonly now: () => number;
  readonly warn: (why: string) => void;
}

/** A round matches the latest socket tables again, because other services may have been found in the meantime. */
const ROUND_SAMPLES = 3;

/** Opens one dependency graph for each environment. */
export function openDependencies(subjects: readonly FleetSubject[], { stateDir, now, warn }: Deps) {
  const graphs = new Map<string, DependencyGraph>();
  const learning = new Set<string>();
  for (const services of groupBy(subjects, ({ environment }) => environment).values()) {
    const members = services.map(({ name, dependsOn = [] }) => ({
      name,
      dependsOn,
      memory: openJsonStore(stateDir, `subjects/${name}.connections.json`),
    }));
    const graph = new DependencyGraph(members, now);
    const hasAccess = services.some(
      ({ kubernetes, hosts }) => kubernetes || hosts.some(({ transport }) => transport !== 'none'),
    );
    for (const { name } of services) {
      graphs.set(name, graph);
      if (hasAccess && services.length > 1) learning.add(name);
    }
  }
  const rounds = new Map<string, { readonly stop: AbortController; readonly done: Promise<unknown> }>();

  /** Makes a service list its dependencies, and learn them while it is monitored. */
  function attach(context: SubjectContext): SubjectContext {
    const { subject, hosts, machines = new Map(), watch } = context;
    const { name } = subject;
    const graph = graphs.get(name);
    if (!graph) return context;
    const [store, stop] = [openBaselineStore(openHomeStore(stateDir), name), new AbortController()];
    const learner = new DependencyLearner({ name, graph, hosts, machines, store, now, signal: stop.signal });
    let dueAtMs = 0;
    return {
      ...context,
      listDependencies: () => graph.listDependencies(name),
      listNamedServices: () => graph.listNamed(name),
      getComposeProject: () => graph.get(name).project,
      onSample(state, results) {
        context.onSample?.(state, results);
        if (!learning.has(name) || rounds.has(name)) return;
        const links = subject.contributions.flatMap((one) => one.listLinks?.(state) ?? []);
        // A failing call must be known before the ticket for it opens.
        if (now() < dueAtMs && links.every(({ calls }) => calls.length === 0)) return;
        dueAtMs = now() + (ROUND_SAMPLES - 0.5) * watch.sampleMs;
        const addresses = subject.nodes?.(state).flatMap(({ parameters }) => parameters.address ?? []) ?? [];
        const done = learner
          .learn(subject.describeNodes?.(state) ?? [], addresses, links)
          .catch((error: unknown) => warn(`could not record the connections of ${name}: ${String(error)}`))
          .finally(() => rounds.delete(name));
        rounds.set(name, { stop, done });
      },
    };
  }

  async function close(): Promise<void> {
    learning.clear();
    for (const { stop } of rounds.values()) stop.abort();
    await Promise.all([...rounds.values()].map(({ done }) => done));
  }

  return { graphs, attach, close };
}
