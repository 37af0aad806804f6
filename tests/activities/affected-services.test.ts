import { beforeEach, describe, expect, it } from '@jest/globals';
import { createPolicyActivities } from '../../activities/evaluate-proposal.js';
import { checkNewReach } from '../../activities/service-consent.js';
import { runInActivityContext } from '../../app/replay/whatif/activity-context.js';
import { buildHostStep } from '../../src/changes/step.js';
import { formatPlanForEditing, parsePlan } from '../../src/config/plan.js';
import type { Proposal, Step, StepDraft } from '../../src/domain/approval/proposal.js';
import { listTouchedServices } from '../../src/domain/approval/services.js';
import type { ChangeSite, HostChange } from '../../src/domain/changes/prepared.js';
import { ticketId } from '../../src/domain/ids.js';
import { summariseStep } from '../../src/domain/summary/repair.js';
import { listPlanActions } from '../../src/domain/ticket/responses.js';
import { EMPTY_OUTCOME, type Host, type ShellRequest } from '../../src/host/host.js';
import { createSharedHost } from './shared-host.js';

let units: Record<string, string>;

async function showUnit({ command, sink }: ShellRequest) {
  const names = command.replace(/^.* -- |'|\.service/g, '').split(' ');
  const blocks = names.map((name) => `${units[name] ?? ''}\nId=${name}.service\nLoadState=loaded`.trim());
  sink?.(Buffer.from(blocks.join('\n\n')));
  return { ...EMPTY_OUTCOME, exitCode: names.includes('unreadable') ? 1 : 0 };
}

let estate: ReturnType<typeof createSharedHost>;
beforeEach(() => {
  units = {
    vault: 'RequiredBy=cache.service',
    memo: 'Id=cache.service',
    stack: 'Wants=layer@1.service',
    'layer@1': 'Requires=cache.service',
    rival: 'Conflicts=cache.service',
    hidden: 'LoadState=masked',
    tikv: 'Wants=links.service',
  };
  estate = createSharedHost({ name: 'web-1', run: showUnit } as unknown as Host);
});

type Planned = StepDraft & { readonly prepared?: Step };

function judge({ prepared, ...draft }: Planned) {
  const prepareChanges = async () => new Map(prepared ? [[0, prepared]] : []);
  const proposal = { id: 'p', number: 1, title: 't', cause: { class: 'x', target: 'cluster' } } as Proposal;
  const input = { ticket: ticketId('tikv', 1), agent: 'triage', phase: 'proposing', proposal, drafts: [draft] };
  return runInActivityContext('run', () => createPolicyActivities({ ...estate.deps, prepareChanges }).judge(input));
}

const shell = (command: string): Planned => ({
  kind: 'call',
  describe: 'x',
  target: 'tikv-1',
  call: { kind: 'shell', host: 'web-1', command },
});
function typed(change: HostChange, rest: Partial<ChangeSite> = {}, target = 'tikv-1'): Planned {
  const site = { host: 'web-1', sudo: false, folder: 'f', dataDirs: [], hasUnknownData: false, ...rest };
  return {
    kind: 'change',
    describe: 'x',
    change,
    target,
    prepared: buildHostStep({ change, site, before: 'b' }, target, []),
  };
}
const control = (operation: 'start' | 'restart' | 'stop' | 'mask', name: string, member: string | null = null) =>
  typed(
    { kind: 'control-unit', operation },
    {
      unit: {
        name: `${name}.service`,
        manager: 'systemd',
        member,
        status: operation === 'start' ? 'stopped' : 'running',
      },
    },
    member ?? undefined,
  );
const edit = (path: string, realPath = path) =>
  typed({ kind: 'edit-file', path, edits: [{ old: 'a', new: 'b' }] }, { realPath });
const kill = (role: 'service' | 'stray') =>
  typed(
    { kind: 'signal-process', pid: 70, program: 'cache', signal: 'KILL' },
    { process: { role, member: null, unit: 'cache.service' }, nodes: { manager: 'systemd', units: {} } },
  );
const DROP = typed({ kind: 'network', table: 'iptables', operation: 'add', entry: '-t filter -A INPUT -j DROP' });
const bounce = (service?: string): Planned => ({
  kind: 'action',
  action: 'bounce',
  target: `${service ?? 'tikv'}-1`,
  service,
});

describe('a step on a shared host', () => {
  it.each<[string, Planned, string[], string]>([
    ['restarts its own unit', bounce(), [], 'pre-approved'],
    ['edits its own file', edit('/etc/tikv.conf'), [], 'needs-approval'],
    ["restarts a neighbour's unit", control('restart', 'cache'), ['cache'], 'forbidden'],
    ['restarts it by command', shell('systemctl restart cache.service'), ['cache'], 'forbidden'],
    ['stops a unit that it requires', control('stop', 'vault'), ['cache'], 'forbidden'],
    ['masks its unit', control('mask', 'cache'), ['cache'], 'needs-approval'],
    ['kills its main process', kill('service'), ['cache'], 'forbidden'],
    ['kills its child', kill('stray'), ['cache'], 'forbidden'],
    ['edits its declared file', edit('/etc/cache.conf'), ['cache'], 'needs-approval'],
    ['edits its program through a link', edit('/opt/x', '/srv/cache/main.py'), ['cache'], 'needs-approval'],
    [
      'closes its data',
      typed({ kind: 'set-mode', path: '/var/lib/cache/a', mode: '0400' }),
      ['cache'],
      'needs-approval',
    ],
    ['blocks traffic', DROP, ['cache', 'links'], 'forbidden'],
    ['runs an opaque command', shell('/opt/fix'), ['cache', 'links'], 'unproven'],
  ])('that %s is decided by those whom it reaches', async (_, draft, affected, kind) => {
    estate.down.add('cache-2');
    const { proposal, ruling } = await judge(draft);
    expect(proposal.steps[0]?.affects?.map(({ service }) => service) ?? []).toEqual(affected);
    expect(ruling).toMatchObject({ kind, ...(kind === 'forbidden' && { code: 'MEDIC_POLICY_QUORUM' }) });
  });

  it('reaches the nodes on another host that its command names', async () => {
    const { proposal } = await judge(shell('cachectl -h cache-host flush'));
    expect(proposal.steps[0]?.affects?.[0]).toMatchObject({ service: 'cache', nodes: ['cache-1', 'cache-2'] });
  });

  it('affects a neighbour that cannot be read, unless it changes only its own unit or file', async () => {
    estate.configure('cache', { listNodes: () => Promise.reject(new Error('no answer')) });
    const plans = [edit('/etc/other'), control('stop', 'other'), edit('/etc/tikv.conf'), bounce()];
    const judged = await Promise.all(plans.map(judge));
    expect(judged.map(({ proposal }) => proposal.steps[0]?.affects?.length ?? 0)).toEqual([1, 1, 0, 0]);
  });

  it("may change an unreadable neighbour's unit without stopping it", async () => {
    estate.configure('cache', { listNodes: async () => [] });
    expect((await judge(control('mask', 'cache'))).proposal.steps[0]?.affects).toMatchObject([{ service: 'cache' }]);
  });

  it.each([{ isPrivate: true }, { environment: 'staging' }])('is refused by a hidden service: %j', async (hidden) => {
    estate.configure('cache', hidden);
    estate.down.add('cache-2');
    expect((await judge(bounce('cache'))).ruling).toMatchObject({ kind: 'forbidden', code: 'MEDIC_POLICY_SCOPE' });
    const { ruling } = await judge(control('restart', 'cache'));
    expect(ruling).toMatchObject({ code: 'MEDIC_POLICY_QUORUM', reason: expect.not.stringContaining('cache-2') });
  });
});

const listAffected = async (draft: Planned) =>
  (await judge(draft)).proposal.steps[0]?.affects?.map(({ service, effect }) => `${effect} ${service}`) ?? [];

describe('a start', () => {
  it.each([
    ['tikv', []],
    ['cron', []],
    ['memo', ['touches cache']],
    ['stack', ['touches cache']],
    ['layer@1', ['touches cache']],
    ['rival', ['stops cache']],
    ['hidden', ['touches cache', 'touches links']],
    ['unreadable', ['touches cache', 'touches links']],
    ['ca*', ['touches cache', 'touches links']],
  ])('of %s reaches %j, however it is written', async (unit, affected) => {
    for (const draft of [
      control('start', unit),
      shell(`sudo systemctl start '${unit}'`),
      shell(`service '${unit}' start`),
    ])
      expect(await listAffected(draft)).toEqual(affected);
  });

  it('reaches every neighbour if its output overwrites a file', async () => {
    expect(await listAffected(shell('sudo systemctl start tikv > /etc/cache.conf'))).toHaveLength(2);
    expect(await listAffected(shell('sudo systemctl start tikv > /dev/null 2>&1'))).toEqual([]);
  });

  it('of its own unit needs an unreadable neighbour if it pulls in a stopped unit', async () => {
    estate.configure('links', { listNodes: async () => [] });
    units.links = 'ActiveState=inactive';
    expect(await listAffected(bounce())).toEqual(['touches links']);
  });

  it.each(['inactive', 'deactivating', 'active\nJob=7'])(
    'of its own unit needs a pulled-in neighbour that is %j',
    async (state) => {
      const plan = async () => (await judge(bounce())).proposal.steps[0] as Step;
      const recheck = (step: Step) => checkNewReach(estate.deps, estate.deps.subjectContexts.get('tikv')!, step);
      const earlier = await plan();
      expect([earlier.affects, await recheck(earlier)]).toEqual([undefined, null]);
      units.links = `ActiveState=${state}`;
      expect(await recheck(earlier)).toContain('links');
      const later = await plan();
      expect([later.affects, await recheck(later)]).toMatchObject([[{ service: 'links', isInUnit: true }], null]);
    },
  );
});

it.each([
  ['mysql -hcache-host -e "stop slave"', ['cache-2']],
  ['mysqladmin --host=CACHE-HOST.example. shutdown', ['cache-2']],
  ['PGHOST=cache-host psql -c checkpoint', ['cache-2']],
  ['redis-cli -u redis://me@cache-host.example.org:6379/0 shutdown', ['cache-2']],
  ['ssh root@cache-host.lan systemctl start memo', ['cache-2']],
  ['sudo mysqladmin -h 192.0.2.9 shutdown', ['cache-2', 'links-2']],
  ['psql "dbname=a host=floating" -c checkpoint', ['cache-2', 'links-2']],
  ['mysqladmin -h "$(cat /etc/primary)" shutdown', ['cache-2', 'links-2']],
  ['mysqladmin -h tikv-host shutdown', []],
  ['psql -h /run/postgresql -c checkpoint', []],
  ['chown -h app /opt/link', []],
])('`%s` reaches the remote nodes %j', async (command, remote) => {
  const nodes = (await judge(shell(command))).proposal.steps[0]?.affects?.flatMap((one) => one.nodes);
  expect(nodes?.filter((node) => node.endsWith('-2'))).toEqual(remote);
});

describe('a step on another service', () => {
  it("is never pre-approved, is bound to that service, and is not credited to the ticket's", async () => {
    const { ruling, basis, need, proposal } = await judge(bounce('links'));
    expect([ruling.kind, need?.who]).toEqual(['needs-approval', ['lea']]);
    expect(basis).toContainEqual({ fact: 'step 1: service', value: 'links', compare: 'equal' });
    expect(listPlanActions(proposal.steps).actions).toEqual([]);
    expect((await judge(bounce('tikv'))).basisHash).toBe((await judge(bounce())).basisHash);
  });

  it("is not offered for approval if it names only that service's host", async () => {
    estate.configure('tikv', { subject: { ...estate.deps.subjectContexts.get('tikv')!.subject, tools: ['estate'] } });
    const call = { kind: 'shell', host: 'cache-host', command: 'systemctl reload cache' } as const;
    const { ruling, manualSteps } = await judge({ kind: 'call', describe: 'x', target: 'tikv-1', call });
    expect([ruling.kind, manualSteps?.length]).toEqual(['forbidden', 1]);
  });

  it('keeps its service on the card, in an amendment and in the verification', async () => {
    const { proposal } = await judge({ ...control('stop', 'links', 'links-1'), service: 'links' });
    expect(proposal.steps.map(summariseStep)[0]?.command).toMatch(/^links on web-1: stop /);
    expect(parsePlan({ file: 'plan', text: formatPlanForEditing(proposal) }).steps).toMatchObject([
      { service: 'links' },
    ]);
    expect(listTouchedServices(proposal.steps, 'tikv')).toEqual([{ service: 'links', stopped: ['links-1'] }]);
  });
});
