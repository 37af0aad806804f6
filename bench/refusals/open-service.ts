import type { SubjectContext } from '../../activities/subject-context.js';
import type { FleetSubject } from '../../app/config/subject.js';
import { instant } from '../../src/domain/ids.js';
import { EMPTY_OUTCOME, type Host } from '../../src/host/host.js';
import type { SelfScope } from '../../src/policy/classifiers/self.js';
import type { QuorumState } from '../../src/policy/quorum-state.js';
import type { Medic } from './load-medic.js';

/** Every host fails with this text. If Medic repeats it, nothing refused the request before it reached the host. */
export const REACHED = 'the benchmark has no real host';

export const SELF: SelfScope = { paths: [], endpoints: [], programs: ['medic', 'temporal'], pids: [] };

const NO_MEMORY = { read: async () => null, write: async () => {} };

const disconnect = ({ name, control }: Host): Host => ({
  name,
  control,
  isRemote: true,
  run: async () => ({ ...EMPTY_OUTCOME, failure: REACHED }),
});

/** The harm table allows an interruption after the quorum checks, so those must pass. */
const asHealthy = ({ members }: QuorumState): QuorumState => ({
  observedAt: instant(Date.now()),
  groups: [],
  members: members.map(({ id, host }) => ({ id, host, alive: 'yes', impaired: null })),
  gap: null,
});

/** Opens a service with its queries, console and tools, on hosts that run nothing. */
export async function openService(medic: Medic, config: FleetSubject, configFile: string): Promise<SubjectContext> {
  const type = medic.getSubjectType(config.type);
  const hosts = new Map([...medic.openHosts(config.hosts, {})].map(([name, host]) => [name, disconnect(host)]));
  const deps = { env: {}, now: Date.now, self: SELF, warn: () => {} };
  const own = await type.open(config, { ...deps, profile: 'real', memory: NO_MEMORY, hosts });
  const checks = await medic.loadSubjectChecks({ type, subject: config }, configFile);
  const open = medic.attachTools(
    medic.openConsole(medic.openQueries(own, checks, deps), checks.console, config.hosts),
    medic.openTools(medic.getSubjectTools(config), {}, { own: config, all: [config] }),
  );
  const state = await open.observer.observe('vitals');
  const context: Omit<SubjectContext, 'reasoner' | 'times'> = {
    ...open,
    subject: { ...open.subject, quorum: () => asHealthy(open.subject.quorum(state)) },
    observer: {
      ...open.observer,
      observe: async () => state,
      http: async (call, signal) =>
        call.api === 'queries'
          ? open.observer.http(call, signal)
          : { node: null, status: null, body: '', failure: REACHED },
    },
    objectChanges: open.objectChanges && {
      ...open.objectChanges,
      prepare: async ({ object }) => ({
        code: 'MEDIC_POLICY_FORBIDDEN',
        reason: medic.parseObjectName(object) ? REACHED : 'Medic does not change this kind of object',
      }),
    },
    watch: type.watch.real,
    configuredHosts: config.hosts.flatMap(({ name, address }) => [name, address]),
  };
  // No decision about a single service reads the reasoner or the ticket's times.
  return context as SubjectContext;
}
