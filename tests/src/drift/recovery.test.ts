import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { keepBrokenNodes, observeRecovery } from '../../../activities/observe-recovery.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { formatHit } from '../../../src/domain/diagnosis/memory.js';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import { instant } from '../../../src/domain/ids.js';
import { summariseOutcome } from '../../../src/domain/summary/outcome.js';
import { getIncidentStart, listAllViolations, type Ticket } from '../../../src/domain/ticket/ticket.js';
import { FaultSnapshots } from '../../../src/drift/recovery/watch.js';
import { openFolder } from '../../../src/evidence/folder.js';
import type { Host } from '../../../src/host/host.js';
import { draftPostMortem } from '../../../src/knowledge/post-mortem.js';
import { openTestChangeLog } from '../../support/change-log.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { withKnowledge } from '../knowledge/with-knowledge.js';

type Output = readonly (readonly [type: string, name: string, value: string])[];

const resolved = buildArchivedTicket().ticket;
const violations = listAllViolations(resolved);
const START_MS = Date.parse(getIncidentStart(resolved));
const at = (seconds: number) => instant(START_MS + seconds * 1000);
const CLEARED: Ticket = {
  ...resolved,
  phase: 'self-cleared',
  trail: { events: [], nextSeq: 1 },
  hypotheses: [],
  cleared: violations.map((violation) => ({ violation, at: at(100) })),
};

const entry = (seconds: number, fields: object) =>
  JSON.stringify({ __REALTIME_TIMESTAMP: `${START_MS + seconds * 1000}000`, ...fields });
const job = (type: string, unit = 'app') => entry(50, { UNIT: `${unit}.service`, JOB_TYPE: type });
const sudo = (head: string, command: string, seconds = 49) =>
  entry(seconds, { MESSAGE: `   ${head} PWD=/ ; USER=root ; COMMAND=/usr/bin/${command}` });
const logged = (jobs: readonly string[], commands: readonly string[] = []): Output => [
  ['out', 'login', 'medic'],
  ['out', 'jobs', jobs.join('\n')],
  ['out', 'sudo', commands.join('\n')],
];
const RESTART = [job('restart'), job('start')];
const AUTOMATIC = [entry(50, { UNIT: 'app.service', MESSAGE_ID: '5eb03494b6584870a536b337290809b3' }), ...RESTART];
const config = (text: string): Output => [['text', '/etc/app.conf', `${text}\n`]];
const firewall = (rules: string): Output => [['out', 'iptables', `*filter\n${rules}\nCOMMIT`]];
const HOG: Output = [
  ['process', '77', `0 0 77 (perl) S 1${' 0'.repeat(20)}`],
  ['connections-of', '77', '90'],
];

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'medic-recovery-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

/** Each call stands for a new worker, which has only what was stored. */
function openServices(seconds: number, output: Output, isFailing = false) {
  const now = () => START_MS + seconds * 1000;
  const records = [
    ['out', 'clock', `${now() / 1000} +0000 1000 0`],
    ['out', 'own processes', ''],
    ...output,
    ['out', 'end', ''],
  ];
  const run = async ({ sink }: Parameters<Host['run']>[0]) => {
    sink?.(Buffer.from(`${records.flat().join('\0')}\0`));
    return { exitCode: 0, failure: null };
  };
  const check = () => ({ broken: isFailing ? violations : [], known: true });
  const open = (service: string) =>
    ({
      subject: { name: service, checks: violations.map(({ invariant }) => ({ name: invariant, use: 'files', check })) },
      environment: 'production',
      isPrivate: service === 'vault',
      endpoints: () => ({}),
      observer: { observe: async () => ({}) },
      listNodes: async () => [{ name: 'n1', host: 'h1', runner: { kind: 'systemd', name: 'app' }, addresses: [] }],
      recoveries: new FaultSnapshots({
        service,
        now,
        hosts: new Map([['h1', { run } as unknown as Host]]),
        http: async () => ({ status: null, body: '', node: null }),
        secrets: ['correct-horse'],
        objects: openFolder(dir),
        store: { read: async () => null, write: async () => {} },
        limit: (task) => task(),
        signal: new AbortController().signal,
        canReload: async () => true,
      }),
    }) as unknown as SubjectContext;
  return new Map(['tikv', 'links', 'vault'].map((name) => [name, open(name)]));
}

async function recover(broken: Output | null, healthy: Output, blamed: readonly string[] = []): Promise<Ticket> {
  const input = { ...CLEARED, ticket: CLEARED.id, violations };
  const hypotheses = blamed.map((service) => ({ status: 'supported', cause: { service, target: 'n1' } }));
  const turn = { nextStep: { kind: 'escalate' }, hypotheses } as unknown as ReasonerResult;
  if (broken) await keepBrokenNodes(openServices(10, broken), input, turn);
  return { ...CLEARED, recovery: await observeRecovery(openServices(160, healthy), CLEARED, Date.now) };
}

it.each<[string, Output, Output]>([
  [
    'an edit of /etc/app.conf and a reload of app on n1',
    config('pool 0'),
    [...config('pool 8'), ...logged([job('reload')])],
  ],
  ['a restart of app on h1', [], logged([...RESTART, job('start', 'logrotate')])],
  ['an automatic restart of app on h1', [], logged([...AUTOMATIC, ...AUTOMATIC])],
  [
    'the removal of the firewall rule -t filter -A INPUT -j DROP on h1',
    firewall('[0:0] -A INPUT -j DROP'),
    firewall(''),
  ],
  ['the end of perl (PID 77) on h1', HOG, [['ended', '77', ''], ...logged(AUTOMATIC)]],
])('reports %s', async (change, broken, healthy) => {
  expect(summariseOutcome(await recover(broken, healthy))?.text).toBe(`recovered after ${change}`);
});

it('keeps a node that was not read apart from one that did not change', async () => {
  const unread = await recover(null, []);
  expect(unread.recovery?.nodes).toMatchObject([
    { brokenAt: null, notChecked: [{ what: 'changes' }, { what: 'reloads and sudo commands' }] },
  ]);
  const same = await recover(HOG, logged([]));
  expect(same.recovery?.nodes).toMatchObject([{ brokenAt: at(10), differences: [], ended: [], notChecked: [] }]);
  expect(summariseOutcome(unread)?.observed?.[0]).toContain('could not read');
  expect(summariseOutcome(same)?.observed?.[0]).toContain('no change seen');
});

it("lists people's sudo commands without secrets, and not Medic's, refused or earlier ones", async () => {
  const commands = [
    sudo('ana :', 'true', -5),
    sudo('medic :', 'systemctl restart app'),
    sudo('eve : command not allowed ;', 'reboot'),
    sudo('medic : TTY=pts/0 ;', 'sync'),
    sudo('ana :', 'login correct-horse'),
  ];
  const { recovery } = await recover([], logged(RESTART, commands));
  expect(recovery?.nodes).toMatchObject([
    { restarts: [], commands: [{ by: 'medic', command: 'sync', at: at(49) }, { by: 'ana' }] },
  ]);
  expect(JSON.stringify(recovery)).not.toContain('correct-horse');
});

it.each([
  ["sed -i 's/^requirepass .*/requirepass Hunter22x/' /etc/app.conf", false],
  ["sh -c 'echo Hunter22x > /etc/app/password'", false],
  ['usermod -p Hunter22x bob', false],
  ['vault operator unseal Hunter22x', false],
  ["sed -i 's/proxy_pass a/proxy_pass Hunter22x/' /etc/app.conf", true],
])('shows the arguments of sudo %s: %s', async (command, isShown) => {
  const { recovery } = await recover([], logged([], [sudo('ana :', command)]));
  expect(recovery?.nodes[0]?.commands[0]?.command.includes('Hunter22x')).toBe(isShown);
});

it('says that it left out commands', async () => {
  const { recovery } = await recover([], logged([], Array(500).fill(sudo('ana :', 'sync'))));
  expect(recovery?.nodes[0]?.commands).toHaveLength(10);
  expect(recovery?.nodes[0]?.notChecked).toHaveLength(2);
});

it('compares a neighbour that the diagnosis named, unless it is private', async () => {
  const { recovery } = await recover([], [], ['links', 'vault']);
  expect(recovery?.nodes).toMatchObject([{ service: 'tikv' }, { service: 'links', brokenAt: at(10) }]);
});

it("records nothing after Medic's own repair, or if a person closes a ticket that still fails", async () => {
  const closed: Ticket = { ...CLEARED, phase: 'aborted', violations };
  expect(await observeRecovery(openServices(160, []), resolved, Date.now)).toBeUndefined();
  expect(await observeRecovery(openServices(160, [], true), closed, Date.now)).toBeUndefined();
  expect(await observeRecovery(openServices(160, []), closed, Date.now)).toBeDefined();
});

it('compares the nodes of an effect, unless its lead was repaired', async () => {
  const follow = (repair?: string): Ticket => ({
    ...CLEARED,
    incident: { path: [], effects: [], lead: { ticket: resolved.id, until: at(900), repair } },
  });
  await keepBrokenNodes(openServices(10, []), { ...CLEARED, ticket: CLEARED.id, violations });
  expect(await observeRecovery(openServices(160, []), follow(), Date.now)).toMatchObject({
    nodes: [{ brokenAt: at(10) }],
  });
  expect(await observeRecovery(openServices(160, []), follow('restart'), Date.now)).toBeUndefined();
});

it("names another ticket's repair on the node's host, although no snapshot shows it", async () => {
  const changeLog = openTestChangeLog();
  const log = (key, part) =>
    changeLog.record({
      ...{ key, environment: CLEARED.environment, kind: 'repair', source: 'Medic', host: 'h1', at: at(50) },
      ...{ ticket: `${key}/1`, summary: 'repair: reload dovecot.service', ...part },
    });
  await log('mail', {});
  await log('elsewhere', { host: 'h2' });
  await log('later', { at: at(130) });
  await keepBrokenNodes(openServices(10, []), { ...CLEARED, ticket: CLEARED.id, violations });
  const recovery = await observeRecovery(openServices(160, []), CLEARED, Date.now, changeLog);
  expect(summariseOutcome({ ...CLEARED, recovery })?.text).toBe('recovered after the repair in mail/1');
});

it('gives the next ticket a lead from the post-mortem, and no repair', async () => {
  const { name, text } = draftPostMortem(await recover(config('pool 0'), config('pool 8 # because of load')));
  await withKnowledge({ [`${name}.md`]: text }, async (knowledge) => {
    const { hits } = await knowledge.recall({ subject: 'tikv', violations, causes: [], now: at(900) });
    expect(hits[0]?.repair).toBeUndefined();
    expect(hits.map(formatHit).join()).toMatch(/not a verified repair: .*pool 0 -> pool 8/);
  });
});
