import { spawnSync } from 'node:child_process';
import { createQueryActivities } from '../../../activities/query.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { runInActivityContext } from '../../../app/replay/whatif/activity-context.js';
import { createReadOnlyCheck } from '../../../app/worker/self-scope.js';
import type { ConsoleSettings } from '../../../src/checks/console/schema.js';
import { buildConsoleScript } from '../../../src/checks/console/script.js';
import { openQueries } from '../../../src/checks/queries/open.js';
import { parseQuery } from '../../../src/domain/diagnosis/query.js';
import { evidenceId, ticketId } from '../../../src/domain/ids.js';
import { createOverlayStore } from '../../../src/evidence/overlay-store.js';
import { createLocalHost } from '../../../src/host/local.js';
import { extendService } from '../../../src/subject/definition.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { createServiceSubject } from '../../../subjects/service/subject.js';
import { loadChecks, NO_SELF } from './fixtures.js';

/** Runs a console's script on this machine, as the current user. */
export function runStatement(client: Omit<ConsoleSettings, 'language'>, statement: string, database?: string) {
  const node = { name: 'a', role: 'primary', parameters: {} };
  const script = buildConsoleScript({ ...client, user: undefined, timeoutMs: 20_000 }, { statement, database }, node);
  if (!script.ok) throw new Error(script.why);
  const { status, stdout } = spawnSync('bash', ['-c', script.value], { encoding: 'utf8' });
  return { exit: status, output: stdout };
}

/** Opens a service with the node `a` on this machine. `ask` runs a query through a worker's activity and policy. */
export async function openService(settings: object) {
  const set = await loadChecks(JSON.stringify(settings));
  if (set.mistakes.length > 0) throw new Error(JSON.stringify(set.mistakes));
  const nodes = () => [{ name: 'a', role: 'primary', parameters: { host: 'here' } }];
  const own = {
    subject: extendService(createServiceSubject({ name: 'app', minUp: 0, nodes: [] }), { name: 'test', nodes }),
    observer: { observe: async () => ({}), close: async () => {} },
    hosts: new Map([['here', createLocalHost({ name: 'here', path: '/usr/bin:/bin' })]]),
    endpoints: () => ({}),
  } as unknown as OpenSubject;
  const deps = { self: NO_SELF, env: {}, now: Date.now };
  const open = openQueries(own, set, { ...deps, isOnDemand: true });
  await open.observer.observe('vitals');
  const evidence = createOverlayStore({});
  const { look } = createQueryActivities({
    subjectContexts: new Map([['app', open as SubjectContext]]),
    evidence,
    secrets: [],
    now: Date.now,
    getRefusalReason: createReadOnlyCheck(NO_SELF),
    onQuery: () => {},
  });
  async function ask(query: string) {
    const input = { ticket: ticketId('app', 1), id: evidenceId(1), call: parseQuery(query)! };
    const found = await runInActivityContext('run', () => look(input));
    return { ...found, body: await evidence.get(found.sha256) };
  }
  return { set, deps: { ...deps, open }, prompt: open.subject.promptContext, ask };
}
