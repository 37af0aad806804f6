import { describe, expect, it } from '@jest/globals';
import { resolveOwners } from '../../activities/plan-owners.js';
import { createProbeActivities, createProbeRunner } from '../../activities/probe.js';
import { createQueryActivities, type QueryDeps } from '../../activities/query.js';
import { createSampleActivities } from '../../activities/sample.js';
import { addServiceConsent } from '../../activities/service-consent.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { getMachineAddress, mapPhysicalMachines } from '../../app/config/hosts.js';
import { runInActivityContext } from '../../app/replay/whatif/activity-context.js';
import { createReadOnlyCheck } from '../../app/worker/self-scope.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import { evidenceId, instant, ticketId } from '../../src/domain/ids.js';
import type { CheckResult } from '../../src/domain/monitor/violation.js';
import { formatEvidenceLine } from '../../src/domain/render/narrative.js';
import { createOverlayStore } from '../../src/evidence/overlay-store.js';
import { EMPTY_OUTCOME, type Host } from '../../src/host/host.js';
import type { HostSettings } from '../../src/host/settings.js';
import { renderReasonerInput } from '../../src/reasoner/claude/input-text.js';
import type { PolicyEvaluationInput } from '../../workflows/activity-contract.js';
import { buildReasonerInput } from '../src/reasoner/claude/fixtures.js';
import { createLampContext } from './lamp-subject.js';
import { createSharedHost } from './shared-host.js';

/* Every host and API here is a mock that only records who was asked. */

const host = (name: string, address: string, more: Partial<HostSettings> = {}): HostSettings => ({
  name,
  address,
  transport: 'ssh',
  services: [],
  sudo: false,
  ...more,
});
const [WEB, DB, DB_2] = [host('web-1', 'web.test'), host('db-1', 'db.test'), host('db-2', 'db2.test')];
const OUTPUT = 'seen alpha-7f3k and bravo-9q2m';

interface Service extends Partial<Omit<SubjectContext, 'subject'>> {
  readonly on?: readonly HostSettings[];
  readonly uses?: readonly string[];
  readonly isDark?: true;
  readonly subject?: Partial<SubjectContext['subject']>;
}

/** The ticket belongs to `shop`, which runs on web-1 in staging. */
function openEstate(services: Record<string, Service>, more: Partial<QueryDeps> = {}) {
  const asked: string[] = [];
  const openHost = (owner: string, name: string): Host => ({
    name,
    async run({ sink, read }) {
      asked.push(`${owner} ${name}${read ? '' : ' unconfined'}`);
      sink?.(Buffer.from(OUTPUT));
      return { ...EMPTY_OUTCOME, exitCode: 0, head: OUTPUT, bytes: OUTPUT.length };
    },
  });
  const openAccess = (owner: string, on: readonly HostSettings[]) => ({
    hosts: new Map(on.map(({ name }) => [name, openHost(owner, name)])),
    hostSettings: on,
    physicalMachines: mapPhysicalMachines(on),
  });
  const open = (name: string, { on = [], uses = [], isDark, subject, ...rest }: Service): SubjectContext => {
    const lamp = createLampContext({ on: !isDark, serial: name }, '') as SubjectContext;
    return {
      ...lamp,
      ...openAccess(name, on),
      subject: { ...lamp.subject, name, tools: ['estate'], ...subject },
      observer: {
        ...lamp.observer,
        async http({ api }) {
          asked.push(`${name} ${api}`);
          return { status: 200, node: null, body: OUTPUT };
        },
      },
      environment: 'staging',
      machines: new Map(on.map((one) => [one.name, getMachineAddress(one)])),
      otherHosts: openAccess('nobody', [host('cron-1', 'cron.test')]),
      listDependencies: async () => uses.map((service) => ({ service, isObserved: false })),
      ...rest,
    };
  };
  const all = Object.entries({ ...services, shop: { on: [WEB], ...services.shop } });
  const deps: QueryDeps = {
    subjectContexts: new Map(all.map(([name, service]) => [name, open(name, service)])),
    evidence: createOverlayStore({}),
    secrets: [],
    now: () => 0,
    getRefusalReason: createReadOnlyCheck({ paths: [], endpoints: [], programs: [], pids: [] }),
    onQuery: () => {},
    ...more,
  };
  const { look, lookAtPicture } = createQueryActivities(deps);
  return {
    asked,
    deps,
    query: (call: Call) => run(() => look({ ticket, id, call })),
    listNeighbours: async () => (await run(() => lookAtPicture({ ticket, id }))).neighbours ?? [],
  };
}

const [ticket, id] = [ticketId('shop', 1), evidenceId(1)];
const run = <T>(activity: () => Promise<T>) => runInActivityContext('run', activity);
const shell = (name: string, command = 'uptime', service?: string): Call => ({
  kind: 'shell',
  host: name,
  command,
  service,
});
const get = (api: string, path: string, service?: string): Call => ({
  kind: 'http',
  method: 'GET',
  api,
  path,
  service,
});
const classifying = (program: string, kind: 'read' | 'forbidden'): Service['subject'] => ({
  commandClassifiers: [{ program, classify: () => ({ kind, reason: 'customer data' }) }],
});

describe('a query across services', () => {
  it.each([
    ['a host alone', shell('db-1'), 'mysql db-1'],
    ['a service and its host', shell('db-1', 'uptime', 'mysql'), 'mysql db-1'],
    ['a program that only the owner knows', shell('db-1', 'dbctl'), 'mysql db-1'],
    ['such a program on a shared host', shell('web-1', 'dbctl'), 'mysql web-1'],
    ['a declared query', get('queries', '/sessions', 'mysql'), 'mysql queries'],
    ['a comparison', get('diff', '/nodes/db-1', 'mysql'), 'mysql diff'],
  ])('is answered by the owner if it names %s', async (_, call, expected) => {
    const { query, asked } = openEstate({ mysql: { on: [DB, WEB], subject: classifying('dbctl', 'read') } });
    const evidence = await query(call);
    expect(asked).toEqual([expected]);
    expect(evidence).toMatchObject({ service: 'mysql', head: OUTPUT });
    expect(formatEvidenceLine(evidence)).toMatch(/^e1 \[mysql\] /);
  });

  it('attributes a read of a shared host to a service only if it is specific to that service', async () => {
    const { query } = openEstate({ proxy: { on: [DB] }, mysql: { on: [DB], subject: classifying('dbctl', 'read') } });
    const found = await Promise.all(
      [shell('db-1'), shell('db-1', 'dbctl'), shell('db-1', 'uptime', 'proxy')].map(query),
    );
    expect(found.map(({ service }) => service)).toEqual([undefined, 'mysql', 'proxy']);
  });

  it('suggests naming the files if a search of a folder is refused', async () => {
    const { query, asked } = openEstate({ mysql: { on: [DB] } });
    expect((await query(shell('db-1', 'grep -r port /home'))).failure).toContain('list the files');
    expect(asked).toEqual([]);
    await query(shell('db-1', 'grep port /etc/mysql/conf.d/server.cnf'));
    expect(asked).toContain('mysql db-1');
  });

  it('reads a host without a service, and tests the network path to a neighbour', async () => {
    const { query, asked } = openEstate({ mysql: { on: [DB] } });
    await query(shell('cron-1'));
    await query(shell('web-1', 'nc -z -w 2 db.test 3306'));
    expect(asked).toEqual(['nobody cron-1', 'shop web-1']);
  });

  it.each([
    ['a change', shell('db-1', 'touch /x')],
    ["a program that only the ticket's service allows", shell('db-1', 'shopctl')],
    ['what another service on the host forbids', shell('db-1', 'cat /x', 'backup')],
    ['a login from its own host', shell('web-1', 'ssh db-1 uptime')],
    ['a name that two machines have', shell('db-2')],
  ])('refuses %s', async (_, call) => {
    const { query, asked } = openEstate({
      shop: { subject: classifying('shopctl', 'read') },
      mysql: { on: [DB, DB_2], subject: classifying('cat', 'forbidden') },
      backup: { on: [DB, host('db-2', 'other.test')] },
    });
    expect((await query(call)).exit).toBeNull();
    expect(asked).toEqual([]);
  });

  it.each([shell('web-1'), shell('db-1'), get('diff', '/nodes/db-1', 'mysql')])(
    'masks the secrets of every service on the host: %j',
    async (call) => {
      const { query } = openEstate({
        mysql: { on: [DB, WEB], readSecrets: async () => ['alpha-7f3k'] },
        backup: { on: [host('alias', 'db.test'), WEB], readSecrets: async () => ['bravo-9q2m'] },
      });
      expect(await query(call)).toMatchObject({ redactions: 2, head: expect.not.stringMatching(/alpha|bravo/) });
    },
  );

  it("hides a neighbour's customer data", async () => {
    const { query } = openEstate({
      backup: { on: [DB] },
      cache: { on: [DB], subject: { maskResponse: () => 'hidden' } },
    });
    expect((await query(shell('db-1'))).head).toBe('hidden');
  });
});

describe.each<[string, Service]>([
  ['in production', { environment: 'production' }],
  ['that is private', { isPrivate: true }],
])('a service %s', (_, hidden) => {
  const vault = { ...hidden, on: [DB], endpoints: () => ({ 'db.test:8200': 'house' }) };

  it.each([
    get('queries', '/sessions', 'vault'),
    get('estate', '/services/vault'),
    shell('db-1', 'uptime', 'vault'),
    shell('db-1'),
    shell('db.test'),
    shell('web-1', 'curl http://db.test:8200/health'),
    shell('web-1', 'nc -z -w 2 db.test 8200'),
    shell('web-1', 'ssh db.test uptime'),
  ])('cannot be read from a staging ticket by %j', async (call) => {
    const shop = { subject: { tools: ['estate', 'prometheus'] }, endpoints: () => ({ 'db.test:9090': 'prometheus' }) };
    const { query, asked } = openEstate({ shop, vault, links: { on: [WEB] } });
    expect((await query(call)).exit).toBeNull();
    expect(asked).toEqual([]);
  });

  it.each<[string, Service]>([
    ['the same host', { on: [DB] }],
    ['another name for the host', { on: [host('alias', 'DB.test', { ssh: { address: 'admin.test' } })] }],
    ['a container on the host', { on: [host('box', 'box', { container: 'box', ssh: { address: 'db.test' } })] }],
    ['only an endpoint on the host', { endpoints: vault.endpoints }],
  ])('is not exposed by a third service if it has %s', async (_, where) => {
    const { query, asked } = openEstate({ vault: { ...hidden, ...where }, backup: { on: [DB, DB_2] } });
    const calls = [
      shell('db-1'),
      shell('db-1', 'uptime', 'backup'),
      shell('db-2', 'ssh db-1 uptime'),
      get('diff', '/nodes/db-1', 'backup'),
    ];
    for (const call of calls) expect((await query(call)).exit).toBeNull();
    await query(shell('db-2'));
    expect(asked).toEqual(['backup db-2']);
  });

  it("is not listed, and leaves the ticket's own host readable", async () => {
    const { query, listNeighbours } = openEstate({
      shop: { uses: ['vault'] },
      links: { uses: ['vault'] },
      vault: { ...hidden, on: [WEB], readSecrets: async () => ['alpha-7f3k'] },
    });
    expect((await listNeighbours()).join()).not.toContain('vault');
    expect(await query(shell('web-1'))).toMatchObject({ exit: 0, redactions: 1 });
  });
});

it('lists the nearest of 1,000 services first, and finds the others by address', async () => {
  const far = Array.from({ length: 1_000 }, (_, n) => [`far-${n}`, { on: [host(`h-${n}`, `h${n}.test`)] }]);
  const { listNeighbours, query } = openEstate(
    {
      ...Object.fromEntries(far),
      links: { uses: ['mysql'] },
      cache: { on: [WEB] },
      proxy: { uses: ['shop'] },
      mysql: { on: [DB], queryNames: ['accounts'] },
      shop: { uses: ['mysql'] },
    },
    {
      getHealth: (name) => (name === 'far-900' ? 'failing' : 'unknown'),
      listOpenTickets: async (name) => (name === 'mysql' ? [{ ticket: ticketId(name, 4) }] : []),
    },
  );
  const lines = await listNeighbours();
  expect(lines.slice(0, 5).map((line) => line.split(':')[0])).toEqual(['mysql', 'proxy', 'cache', 'links', 'far-900']);
  expect(lines[0]).toBe(
    'mysql: shop depends on mysql; on db-1 (db.test); health unknown; open ticket mysql/4; API queries has /accounts',
  );
  expect(lines.join().length).toBeLessThan(1_500);
  expect((await query(get('estate', '/services?match=h777.test'))).head).toMatch(/^far-777: [^\n]*$/);
});

it('relates the services of one Compose project on one machine', async () => {
  const inProject = (project: string, on = [WEB]) => ({ on, getComposeProject: () => project });
  const services = { shop: inProject('a'), api: inProject('a'), blog: inProject('b'), far: inProject('a', [DB]) };
  const lines = await openEstate(services).listNeighbours();
  expect(lines.filter((line) => line.includes('Compose')).map((line) => line.split(':')[0])).toEqual(['api']);
});

describe('a cause in another service', () => {
  const probe = { call: shell('db-1'), faultWhen: { result: 'contains', text: 'seen' } } as const;
  const nodes = () => ['db-1', 'db-2'].map((name) => ({ name, role: 'server', parameters: { host: name } }));

  it('is not refuted by a peer, if the checks of that service miss the fault', async () => {
    const { checkProbe } = createProbeActivities(openEstate({ mysql: { on: [DB, DB_2], subject: { nodes } } }).deps);
    const check = (service: string) => run(() => checkProbe({ ticket, probe, target: 'db-1', service, ids: [id, id] }));
    expect(await check('mysql')).toMatchObject({ own: { showsFault: 'yes' }, peer: { kind: 'not-compared' } });
    await expect(check('msyql')).rejects.toThrow('Did you mean mysql?');
  });

  it.each<[Record<string, Service>, string, string]>([
    [{ mysql: { on: [DB] } }, 'yes', 'yes'],
    [{ mysql: { on: [DB], isDark: true } }, 'yes', 'no'],
    [{ mysql: { on: [DB] }, shop: { isDark: true } }, 'no', 'yes'],
  ])(
    'is verified there, although both services have a node of that name (%#)',
    async (services, healthy, causeGone) => {
      const { deps } = openEstate(services);
      const { sample } = createSampleActivities({ ...deps, runProbe: createProbeRunner(deps) });
      const cause = { class: 'lamp-dark', target: 'lamp', service: 'mysql' };
      const cleared = { id, call: probe.call, faultWhen: { result: 'fails' } } as const;
      expect(await run(() => sample({ ticket, cause, since: instant(0), probe: cleared }))).toMatchObject({
        healthy,
        causeGone,
      });
    },
  );
});

describe('a query that is a step of a plan', () => {
  const ledger = { on: [DB], environment: 'production' };
  const shop = { subject: { tools: ['estate', 'prometheus'] }, endpoints: () => ({ 'db.test:9090': 'prometheus' }) };

  it.each<[string, Record<string, Service>, Call, string]>([
    ['an open host', {}, shell('db-1', 'uptime', 'orders'), 'read'],
    ['a production host', { ledger }, shell('db-1', 'uptime', 'orders'), 'forbidden'],
    [
      "a private service's host",
      { ledger: { on: [DB], isPrivate: true } },
      shell('db-1', 'uptime', 'orders'),
      'forbidden',
    ],
    ["a tool's open host", { shop }, shell('web-1', 'ssh db.test uptime'), 'read'],
    ["a tool's production host", { shop, ledger }, shell('web-1', 'ssh db.test uptime'), 'forbidden'],
  ])('sees as much of %s as any other query', async (_, services, { service, ...call }, kind) => {
    const { subjectContexts } = openEstate({ orders: { on: [DB] }, ...services }).deps;
    const deps = { ...createSharedHost({} as Host).deps, subjectContexts };
    const step = { service, call, action: null, isCheck: true } as Step;
    const request = { own: 'shop', step, phase: 'proposing', agent: 'triage' } as const;
    expect(await addServiceConsent(deps, request, { kind: 'read', reason: '' })).toMatchObject({ kind });
  });
});

it('prepares a plan with the secrets of every service on the host', async () => {
  const { deps } = openEstate({ vault: { on: [WEB], isPrivate: true, readSecrets: async () => ['alpha-7f3k'] } });
  const { own } = resolveOwners(deps.subjectContexts, { ticket, drafts: [] } as unknown as PolicyEvaluationInput);
  expect(await own.readSecrets?.('web-1')).toEqual(['alpha-7f3k']);
});

describe("a neighbour's checks", () => {
  const openNeighbour = (result: Partial<CheckResult>) => {
    const check = () => ({ invariant: 'page', known: true, broken: [], ...result });
    return openEstate(
      { web: { subject: { checks: [{ name: 'page', title: 'the page loads', use: 'files', check }] } } },
      { getHealth: () => 'failing', listFailingChecks: () => ['page'] },
    );
  };

  it.each([
    [{}, /Failing checks: none\nChecks without a result: none/],
    [{ pending: ['web-1'] }, /Failing checks: page \(pending/],
    [{ known: false }, /Failing checks: page \(when last polled.*\nChecks without a result: page/],
  ])('have one reading in a request, if the monitor saw a failure and a query finds %j', async (result, text) => {
    const { query, listNeighbours } = openNeighbour(result);
    const input = buildReasonerInput({ neighbours: await listNeighbours() });
    const render = (evidence = input.evidence) =>
      renderReasonerInput({ ...input, evidence }, { detail: 'excerpts', seenUpTo: 0 }).observations;
    expect(render()).toContain('checks FAILED');
    const request = render([await query(get('estate', '/services/web'))]);
    expect(request).toMatch(text);
    expect(request).not.toContain('checks FAILED');
  });
});
