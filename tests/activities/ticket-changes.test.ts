import { describe, expect, it } from '@jest/globals';
import { createChangeActivities } from '../../activities/change-queries.js';
import { createQueryActivities } from '../../activities/query.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { gatherTicketChanges } from '../../activities/ticket-changes.js';
import { mapPhysicalMachines } from '../../app/config/hosts.js';
import { runInActivityContext } from '../../app/replay/whatif/activity-context.js';
import { createReadOnlyCheck } from '../../app/worker/self-scope.js';
import { describeChange } from '../../src/domain/change-log/describe.js';
import type { NewChange } from '../../src/domain/change-log/logged-change.js';
import { evidenceId, instant, ticketId } from '../../src/domain/ids.js';
import type { ChangeLog } from '../../src/evidence/change-log.js';
import { createOverlayStore } from '../../src/evidence/overlay-store.js';
import type { HostSettings } from '../../src/host/settings.js';
import { openTestChangeLog } from '../support/change-log.js';
import { violation } from '../workflows/ticket-double.js';
import { createLampContext } from './lamp-subject.js';

const SYMPTOM_MS = Date.parse('2027-01-05T03:00:00Z');
const symptomAt = instant(SYMPTOM_MS);
const minutesBefore = (minutes: number) => instant(SYMPTOM_MS - minutes * 60_000);

function openService(name: string, hosts: readonly string[], more: Partial<SubjectContext> = {}, uses: string[] = []) {
  const lamp = createLampContext({ on: true, serial: name }, '') as SubjectContext;
  const hostSettings = hosts.map(
    (host): HostSettings => ({ name: host, address: `${host}.test`, transport: 'ssh', services: [], sudo: false }),
  );
  const context: SubjectContext = {
    ...lamp,
    subject: { ...lamp.subject, name },
    environment: 'production',
    hostSettings,
    configuredHosts: hosts,
    physicalMachines: mapPhysicalMachines(hostSettings),
    listDependencies: async () => uses.map((service) => ({ service, isObserved: false })),
    ...more,
  };
  return [name, context] as const;
}

const subjectContexts = new Map([
  openService('shop', ['web-1', 'web-2'], {}, ['mysql', 'payroll']),
  openService('mysql', ['db-1']),
  openService('haproxy', ['lb-1'], {}, ['shop']),
  openService('links', ['web-1']),
  openService('wiki', ['wiki-1'], { namespace: 'docs' }),
  openService('payroll', ['hr-1', 'web-2'], { isPrivate: true }),
  openService('preview', ['wiki-1'], { environment: 'staging' }),
  openService('alerts.production', []),
]);

type Entry = Partial<NewChange> & Pick<NewChange, 'summary'>;

async function openEstate(entries: readonly Entry[], list?: ChangeLog['list']) {
  const log = openTestChangeLog();
  for (const [at, entry] of entries.entries())
    await log.record({
      key: `${at}`,
      at: minutesBefore(10),
      environment: 'production',
      kind: 'release',
      source: 'Medic',
      ...entry,
    });
  const deps = {
    subjectContexts,
    changeLog: list ? { list } : log,
    evidence: createOverlayStore({}),
    secrets: [],
    now: () => SYMPTOM_MS + 3_600_000,
  };
  const { look } = createQueryActivities({
    ...deps,
    getRefusalReason: createReadOnlyCheck({ paths: [], endpoints: [], programs: [], pids: [] }),
    onQuery: () => {},
  });
  const question = { ticket: ticketId('shop', 1), symptomAt, violations: [] };
  const gather = (part: Partial<Parameters<typeof gatherTicketChanges>[1]> = {}) =>
    gatherTicketChanges(deps, { ...question, ...part });
  return {
    deps,
    gather,
    listLines: async (...args: Parameters<typeof gather>) => (await gather(...args)).list.map(describeChange),
    async readAsModel(comparisons: readonly string[] = []) {
      const { evidence } = await createChangeActivities(deps).listChanges({ ...question, forModel: { comparisons } });
      return evidence && deps.evidence.get(evidence.sha256);
    },
    async query(path: string) {
      const call = { kind: 'http', api: 'changes', method: 'GET', path } as const;
      const found = await runInActivityContext('run', () => look({ ...question, id: evidenceId(1), call }));
      return found.failure ?? deps.evidence.get(found.sha256);
    },
  };
}

const report = (entry: Entry): Entry => ({ kind: 'reported', source: 'report', ...entry });
const restart = (service: string, host: string, minutes: number): Entry => ({
  kind: 'restart',
  summary: 'restarted',
  service,
  host,
  at: minutesBefore(minutes),
});

const HIDDEN: readonly Entry[] = [
  { service: 'payroll', host: 'web-2', summary: 'hidden release' },
  { service: 'payroll-before-renaming', summary: 'hidden rollout' },
  report({ service: 'Payroll', summary: 'hidden report' }),
  { kind: 'package', host: 'hr-1', summary: 'hidden package' },
  report({ service: 'cron', host: 'wiki-1', summary: 'hidden on a host of staging' }),
  report({ environment: 'staging', summary: 'hidden in staging' }),
  report({ environment: 'staging', service: 'shop', summary: 'hidden shop in staging' }),
];

describe("a ticket's changes", () => {
  it("name no private service's ticket", async () => {
    const { listLines } = await openEstate([
      { service: 'mysql', kind: 'repair', summary: 'repair: reload mysql', ticket: ticketId('payroll', 3) },
    ]);
    expect(await listLines()).toEqual(['mysql: repair: reload mysql']);
  });

  it("show Medic's earlier repairs in one line, after the other changes", async () => {
    const step = (ticket: number, summary: string, minutes: number): Entry => {
      const at = minutesBefore(minutes);
      return {
        service: 'mysql',
        host: 'db-1',
        kind: 'repair',
        author: 'ana',
        ticket: ticketId('mysql', ticket),
        summary,
        at,
      };
    };
    const { gather, listLines } = await openEstate([
      step(1, 'repair: restore my.cnf', 40),
      { ...step(1, "my.cnf was edited (during Medic's repair)", 40), kind: 'edit' },
      ...Array.from({ length: 12 }, (_, at) => step(2, `repair: delete rule ${at + 1}`, 14 - at)),
      report({ service: 'flags', summary: 'gift-notes on', at: minutesBefore(90) }),
      step(3, 'repair: restore my.cnf', -1),
      step(3, 'repair: reload mysql', -2),
    ]);
    expect(await listLines()).toEqual([
      'mysql on db-1: repair: restore my.cnf; repair: reload mysql (approved by ana; for mysql/3)',
      'flags: gift-notes on (reported)',
      "mysql on db-1: repair: delete rule 1; 10 more steps; repair: delete rule 12 (approved by ana; for mysql/2); and 2 more changes from Medic's earlier repairs (mysql/1)",
    ]);
    expect((await gather()).list.at(-1)).toMatchObject({ notBefore: minutesBefore(14), at: minutesBefore(3) });
  });

  it('include a report about a service on the same host, unless it names another host', async () => {
    const { listLines } = await openEstate([
      report({ service: 'Links', summary: 'socket renamed' }),
      report({ service: 'links', host: 'web-9', summary: 'elsewhere' }),
      report({ service: 'wiki', summary: 'unrelated' }),
    ]);
    expect(await listLines()).toEqual(['Links: socket renamed (reported)']);
  });

  it('name the service and host of each restart', async () => {
    const named = (service: string, minutes: number) => ({
      ...restart(service, 'web-1', minutes),
      summary: `${service} was restarted`,
    });
    const { listLines } = await openEstate([named('shop', 3), named('shop', 2), named('links', 1)]);
    expect(await listLines()).toEqual([
      'shop on web-1: at least 2 restarts from then on',
      'links on web-1 was restarted',
    ]);
  });

  it("leave a distant host's repair to a query, which says what it searched", async () => {
    const { query } = await openEstate([
      { service: 'host.mail-1', host: 'mail-1', kind: 'repair', summary: 'repair: stop meter-export' },
    ]);
    expect(await query('/')).toContain('Z: mail-1: repair: stop meter-export');
    expect(await query('/?service=mysql')).toMatch(/^0 logged changes .*only for service=mysql/);
  });

  it('are those of its service, hosts, dependencies, clients and environment, and then undeclared services', async () => {
    const { listLines } = await openEstate([
      ...HIDDEN,
      report({ service: 'flags', summary: 'gift-notes on', author: 'ana' }),
      { service: 'wiki', summary: 'unrelated' },
      { host: 'cron-9', summary: 'unrelated host' },
      { service: 'shop', summary: 'too old', at: minutesBefore(25 * 60) },
      { service: 'shop', kind: 'repair', summary: 'its own repair', ticket: ticketId('shop', 1) },
      { service: 'mysql', summary: 'dependency', at: minutesBefore(1) },
      { service: 'haproxy', summary: 'client', at: minutesBefore(2) },
      { service: 'links', host: 'web-1', summary: 'next door', at: minutesBefore(3) },
      { host: 'db-1', kind: 'reboot', summary: 'rebooted', at: minutesBefore(4) },
      report({ summary: 'new CDN', at: minutesBefore(5) }),
      { host: 'web-2', kind: 'package', summary: 'libssl upgraded' },
      { service: 'shop', summary: 'own', at: minutesBefore(600) },
    ]);
    expect(await listLines()).toEqual([
      'web-2: libssl upgraded',
      'shop: own',
      'mysql: dependency',
      'haproxy: client',
      'links on web-1: next door',
      'db-1: rebooted',
      'new CDN (reported)',
      'flags: gift-notes on (reported by ana)',
    ]);
  });

  it.each([
    [{ service: 'Checkout' }],
    [{ job: 'checkout' }],
    [{ app: 'checkout' }],
    [{ namespace: 'checkout' }],
    [{ namespace: 'store', deployment: 'checkout' }],
    [{ instance: 'app-7:9100' }],
  ])('begin with what the labels %j of an alert without a service name', async (labels) => {
    const { listLines } = await openEstate([
      ...HIDDEN,
      report({ service: 'flags', summary: 'gift-notes on', at: minutesBefore(1) }),
      { service: 'mysql', summary: 'upgraded', at: minutesBefore(1) },
      report({ service: 'checkout', host: 'app-7', summary: 'deployed', at: minutesBefore(50) }),
    ]);
    const violations = [{ ...violation('alert:Errors', null), alert: { labels } }];
    expect(await listLines({ ticket: ticketId('alerts.production', 1), violations })).toEqual([
      'checkout on app-7: deployed (reported)',
      'flags: gift-notes on (reported)',
      'mysql: upgraded',
    ]);
  });

  it.each([
    ['docs', ['wiki: upgraded', 'wiki: rolled back (for wiki/1)']],
    ['checkout', ['wiki: upgraded']],
  ])("have Medic's repair of a workload only for an alert in its namespace, here %s", async (namespace, lines) => {
    const { listLines } = await openEstate([
      { service: 'wiki', summary: 'upgraded', at: minutesBefore(20) },
      { service: 'wiki', kind: 'rollout', summary: 'rolled back', ticket: ticketId('wiki', 1) },
    ]);
    const violations = [{ ...violation('alert:Errors', null), alert: { labels: { namespace } } }];
    expect(await listLines({ ticket: ticketId('alerts.production', 1), violations })).toEqual(lines);
  });

  it("join a release on every host, the pipeline's report of it, and the restarts that follow", async () => {
    const revision = 'ab12'.repeat(10);
    const release = { service: 'shop', summary: 'release 102 -> 104', revision };
    const { gather, listLines } = await openEstate([
      { ...release, host: 'web-1', at: minutesBefore(9) },
      restart('shop', 'web-1', 8.9),
      { ...release, host: 'web-2', at: minutesBefore(8) },
      restart('shop', 'web-2', 7.9),
      report({ service: 'shop', summary: 'gift wrap', revision: 'ab12ab12', at: minutesBefore(7) }),
      restart('shop', 'web-1', 6),
      restart('shop', 'web-1', 5),
    ]);
    expect(await listLines()).toEqual([
      'shop on web-1, web-2: gift wrap, and a restart (reported)',
      'shop on web-1: at least 2 restarts from then on',
    ]);
    expect((await gather()).list[0]?.at).toBe(minutesBefore(9));
  });

  it('keep a deploy behind a crash loop and a noisy reporter, and count what is left out', async () => {
    const { gather } = await openEstate([
      { service: 'shop', host: 'web-1', summary: 'own deploy', at: minutesBefore(300) },
      { service: 'mysql', summary: 'their deploy', at: minutesBefore(200) },
      ...Array.from({ length: 120 }, (_, at) => restart('shop', 'web-1', -(at + 1) / 10)),
      ...Array.from({ length: 30 }, (_, at) => report({ summary: `flag ${at}`, at: minutesBefore(at) })),
    ]);
    const { list, omitted } = await gather();
    expect(list).toHaveLength(12);
    expect(list.map(({ summary }) => summary).slice(0, 4)).toEqual(['own deploy', 'flag 0', 'flag 1', 'their deploy']);
    expect(omitted).toBe(21);
  });

  it.each([
    ['fails', () => Promise.reject(new Error('access denied')), /could not be read: access denied/],
    ['never answers', () => new Promise<never>(() => {}), /could not be read: there was no answer/],
  ])('are unknown if the log %s', async (_, list, gap) => {
    expect(await (await openEstate([], list)).gather()).toEqual({
      list: [],
      omitted: 0,
      gap: expect.stringMatching(gap),
    });
  });
});

describe('the evidence that a model gets', () => {
  const ENTRIES = [
    report({ service: 'shop', summary: 'gift wrap', revision: 'ab12'.repeat(10), at: minutesBefore(3) }),
    report({ summary: 'new CDN', at: minutesBefore(-4) }),
    restart('mysql', 'db-1', 20),
  ];

  it('dates each change from the symptom, and has its revision', async () => {
    expect((await (await openEstate(ENTRIES)).readAsModel())?.split('\n')).toEqual([
      'Related changes, relative to 2027-01-05T03:00:00Z, when the symptom was first seen:',
      '2027-01-05T03:04:00Z, 4 min after: new CDN (reported)',
      '2027-01-05T02:57:00Z, 3 min before: shop: gift wrap (reported) [revision ab12ab12ab12]',
      '2027-01-05T02:40:00Z, 20 min before: mysql on db-1: restarted',
    ]);
  });

  it('does not exist without a change', async () => {
    expect(await (await openEstate(HIDDEN)).readAsModel()).toBeUndefined();
  });

  it('does not repeat what the comparison says of a related service', async () => {
    const { deps, readAsModel } = await openEstate(ENTRIES);
    const changed = [{ service: 'mysql', host: 'db-1', startedAt: minutesBefore(20.01), changes: [] }];
    const { sha256 } = await deps.evidence.put(JSON.stringify({ differences: [], nextDoor: { changed } }));
    const text = await readAsModel([sha256]);
    expect(text).not.toContain('mysql');
    expect(text).toContain('and 1 that the comparison');
  });
});

describe('a query of the log', () => {
  const ENTRIES = [
    ...HIDDEN,
    { service: 'wiki', summary: 'new theme' },
    { service: 'shop', summary: 'new index', at: minutesBefore(3 * 24 * 60) },
  ];

  it.each([
    ['/', ['wiki: new theme']],
    ['/?since=7d', ['wiki: new theme', 'shop: new index']],
    ['/?since=7d&service=shop', ['shop: new index']],
    ['/?since=2027-01-01&match=INDEX', ['shop: new index']],
    ['/?since=7d&until=2027-01-04T00:00:00Z', ['shop: new index']],
    ['/?service=payroll', []],
    ['/?host=hr-1', []],
  ])('finds older and unrelated changes, and none out of sight, for %s', async (path, expected) => {
    const [, ...lines] = (await (await openEstate(ENTRIES)).query(path)).split('\n');
    expect(lines.map((line) => line.replace(/^\S+ /, ''))).toEqual(expected);
  });

  it.each(['/?since=lately', '/?environment=staging'])(
    'explains the parameters instead of guessing for %s',
    async (path) => {
      expect(await (await openEstate(ENTRIES)).query(path)).toContain('A time is an age such as 7d');
    },
  );

  it('fails if the log does', async () => {
    const { query } = await openEstate([], () => Promise.reject(new Error('access denied')));
    expect(await query('/')).toBe('the change log could not be read: access denied');
  });
});
