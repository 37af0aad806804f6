import { describe, expect, it } from '@jest/globals';
import { addDisruptions } from '../../activities/disruption.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { printCard } from '../../app/cli/decision-card.js';
import { printTicket } from '../../app/cli/show.js';
import { buildTicketMessage } from '../../app/slack/messages.js';
import { buildHostStep } from '../../src/changes/step.js';
import type { Proposal, Step, StepPolicyDecision } from '../../src/domain/approval/proposal.js';
import type { ChangeSite, HostChange } from '../../src/domain/changes/prepared.js';
import { buildPlanSections } from '../../src/domain/render/card.js';
import { formatWorkflowDetails } from '../../src/domain/render/workflow-details.js';
import { toStoredPending } from '../../src/domain/stored-keys.js';
import { describeRisk } from '../../src/domain/summary/risk.js';
import { EMPTY_OUTCOME, type ShellRequest } from '../../src/host/host.js';
import type { NodeRunner } from '../../src/subject/members.js';
import { CARD } from '../app/cli/cards.js';
import { createMockScreen } from '../app/cli/mock-screen.js';
import { buildWaitingTicket } from '../app/slack/fixtures.js';
import { withTestWeb } from '../app/web/test-web.js';
import { buildArchivedTicket } from '../support/killed-store.js';
import { getShownText } from '../support/slack.js';

const UNITS: Record<string, string> = {
  haproxy: 'Id=haproxy.service\nCanReload=yes',
  shortener: 'Id=links.service\nNames=links.service shortener.service',
  vault: 'Id=vault.service\nRequiredBy=agent.service',
  agent: 'Id=agent.service\nBoundBy=links.service',
  idle: 'Id=idle.service\nActiveState=inactive',
};

async function showUnit({ command, sink }: ShellRequest) {
  const name = /-- '?(\w+)/.exec(command)?.[1] ?? '';
  sink?.(Buffer.from(UNITS[name] ?? `Id=${name}.service`));
  return { ...EMPTY_OUTCOME, exitCode: name === 'unreadable' ? 1 : 0 };
}

const holds = [{ kind: 'deleted-file', name: '/var/log/x' }];
const processes = { own: [], others: [{ pid: 7, program: 'tail', unit: 'links.service', isHelper: true, holds }] };

const buildService = (name: string, host: string, address: string, runner: NodeRunner) =>
  ({
    subject: { name, actions: [], commandClassifiers: [], httpClassifiers: [] },
    endpoints: () => ({}),
    hosts: new Map([[host, { run: showUnit }]]),
    observer: { http: async () => ({ status: 200, body: JSON.stringify({ differences: [], processes }) }) },
    physicalMachines: new Map([[host, address]]),
    listNodes: async () => [{ name: host, host, runner }],
    hasRestarted: async () => name === 'haproxy',
  }) as unknown as SubjectContext;

const unit = (name: string): NodeRunner => ({ kind: 'systemd', name, isUserUnit: false });
const OWN = buildService('haproxy', 'web-1', '192.0.2.1', unit('haproxy'));
const LINKS = buildService('links', 'front', '192.0.2.1', unit('links'));
const OTHERS = [
  LINKS,
  buildService('cache', 'web-1', '192.0.2.1', { kind: 'container', engine: 'docker', name: 'redis' }),
  buildService('staging', 'web-1', '192.0.2.2', unit('links')),
];

const typed = (change: HostChange, rest: Partial<ChangeSite> = {}): Step => {
  const site = { host: 'web-1', sudo: true, folder: 'f', dataDirs: [], hasUnknownData: false, ...rest };
  return buildHostStep({ change, site, before: 'running' }, 'web-1', []);
};
const restart = (name: string, manager: 'systemd' | 'docker' = 'systemd') =>
  typed({ kind: 'control-unit', operation: 'restart' }, { unit: { name, manager, member: null, status: 'running' } });
const shell = (command: string, action: string | null = null) =>
  ({
    action,
    target: 'web-1',
    call: { kind: 'shell', host: 'web-1', command },
    inverse: { kind: 'none', why: '' },
  }) as Step;

function evaluate(step: Step, others = OTHERS, later: readonly Step[] = []) {
  const ruling = { kind: 'needs-approval', reason: '' } as const;
  const subjectContexts = new Map([OWN, ...others].map((one) => [one.subject.name, one]));
  const self = { paths: [], endpoints: [], programs: [], pids: [] };
  const steps = [{ commands: [], ruling, stops: step.change && [] }];
  return addDisruptions({ subjectContexts, self }, OWN, {
    ruling,
    steps,
    proposal: { steps: [step, ...later] } as Proposal,
  });
}
const survey = async (step: Step, others = OTHERS) => (await evaluate(step, others))[0]?.disruption;

const describeStops = (step: Step, steps: readonly StepPolicyDecision[]) =>
  describeRisk({ proposal: { steps: [step], risk: '' }, steps }).find(({ about }) => about === 'stops');

const TERM = { kind: 'signal-process', pid: 9, program: 'links', signal: 'TERM' } as const;

it.each<[string, Step, string[]]>([
  ['a typed restart', restart('links.service'), ['links']],
  ['a typed restart of a container', restart('redis', 'docker'), ['cache']],
  ['a signal', typed(TERM, { process: { role: 'service', member: null, unit: 'links.service' } }), ['links']],
  ['an action', shell('sudo -n systemctl restart links', 'bounce'), ['links']],
  ['several units', shell('systemctl daemon-reload && systemctl try-restart haproxy links'), ['haproxy', 'links']],
  ['a nested command', shell(`sudo bash -c 'service links stop'`), ['links']],
  ['an alias', shell('systemctl disable --now shortener'), ['links']],
  ['a dependency', shell('systemctl stop vault'), ['links']],
  ['a container command', shell('docker container restart -t 5 redis'), ['cache']],
  ["a user's unit of the same name", shell('systemctl --user stop links'), []],
])('names the services that are stopped by %s', async (_, step, services) => {
  expect(await survey(step)).toMatchObject({ nodes: services.map((service) => ({ service })), mayStop: [] });
});

it.each([
  'reboot',
  'kill 99',
  'systemctl restart "l*"',
  'systemctl restart docker',
  'systemctl restart unreadable',
  'docker compose restart',
  'docker stop 3fa9',
])('says that `%s` may stop any service on its host', async (command) => {
  expect(await survey(shell(command))).toMatchObject({ isComplete: false, mayStop: ['haproxy', 'links', 'cache'] });
});

it('does not rule out a service whose nodes cannot be read', async () => {
  const silent = { ...LINKS, listNodes: () => Promise.reject(new Error('no answer')) };
  expect(await survey(restart('links.service'), [silent])).toMatchObject({ isComplete: false, mayStop: ['links'] });
});

it.each<[string, boolean, Step]>([
  ['a change of mode', true, typed({ kind: 'set-mode', path: '/etc/x', mode: '0644' })],
  [
    'a reload',
    true,
    typed(
      { kind: 'control-unit', operation: 'reload' },
      { unit: { name: 'links.service', manager: 'systemd', member: null, status: 'running' } },
    ),
  ],
  ['the restart of a stopped unit', true, shell('systemctl restart idle')],
  ['the restart of an unmonitored unit', false, restart('cron.service')],
  ['a signal to an unknown process', false, typed(TERM, { process: { role: 'stray', member: null, unit: null } })],
  ['a link that is taken down', false, typed({ kind: 'set-interface', device: 'a', setting: 'state', value: 'down' })],
])('says that %s stops nothing: %s', async (_, expected, step) => {
  expect(describeStops(step, await evaluate(step))?.tone === 'ok').toBe(expected);
});

it('does not say that a plan from an earlier version stops nothing', () => {
  expect(
    describeStops(shell('true'), [{ commands: [], ruling: { kind: 'needs-approval', reason: '' }, stops: [] }]),
  ).toBeUndefined();
});

it.each([
  ['haproxy.service', true, { kind: 'reload' }],
  ['links.service', false, { kind: 'end-process', process: 'tail (PID 7)', deletedFile: '/var/log/x' }],
  ['cron.service', false, undefined],
])('says whether it has seen %s restart, and which smaller step exists', async (name, hasRestarted, smallerStep) => {
  expect((await survey(restart(name)))?.units).toEqual([
    { name, host: 'web-1', operation: 'restart', hasRestarted, smallerStep },
  ]);
});

it('does not suggest a reload in a plan that switches a link', async () => {
  const link = typed({ kind: 'set-symlink', path: '/srv/app/current', to: 'releases/1' });
  const [decision] = await evaluate(restart('haproxy.service'), OTHERS, [link]);
  expect(decision?.disruption?.units).toMatchObject([{ name: 'haproxy.service', smallerStep: undefined }]);
});

describe('the approval card', () => {
  const createWeb = withTestWeb();
  async function buildTicket() {
    const ticket = buildWaitingTicket('true');
    const step = restart('links.service');
    const proposal = { ...ticket.pending!.proposal, steps: [step] };
    return { ...ticket, pending: { ...ticket.pending!, proposal, steps: await evaluate(step) } };
  }

  it('has the unit, the other service and both warnings in every form', async () => {
    const ticket = await buildTicket();
    const status = { ...CARD.status, pending: { ...CARD.status.pending, ...ticket.pending } };
    const [decide, show, web] = [createMockScreen(), createMockScreen(), await createWeb()];
    printCard({ ...CARD, status }, decide.screen);
    printTicket({ status, ticket, home: '.medic', now: CARD.now }, show.screen);
    await web.archive.save({ ...buildArchivedTicket(), ticket, phase: ticket.phase });
    const forms = [
      decide.out().join(' '),
      show.out().join(' '),
      (await web.get(`/tickets/${ticket.id}`)).text,
      getShownText({ blocks: buildTicketMessage(ticket, undefined).full?.blocks ?? [] }),
      formatWorkflowDetails(ticket, { awaiting: '', command: 'medic' }).replaceAll('\\', ''),
    ];
    for (const form of forms)
      expect(form.replace(/\s+/g, ' ')).toMatch(/restart links.service.*links node front.*never seen.*only tail/i);
  });

  it('keeps the text that an approval is bound to', async () => {
    const pending = toStoredPending((await buildTicket()).pending);
    const steps = pending.steps?.map(({ disruption: _, ...decision }) => decision);
    expect(buildPlanSections(pending)).toEqual(buildPlanSections({ ...pending, steps }));
  });
});
