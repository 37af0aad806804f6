import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { describeChildEvent } from '../../../app/cli/child-events.js';
import { checkDemo } from '../../../app/cli/demo-checks.js';
import { type DemoResult, printDemoResult, printHeading } from '../../../app/cli/demo-lines.js';
import { createStoryView } from '../../../app/cli/demo-story.js';
import { type DemoFacts, type DemoSummary, summariseDemo } from '../../../app/cli/demo-summary.js';
import { archivedStatus } from '../../../app/client/ticket-repository.js';
import type { FaultPresence } from '../../../chaos/protocol.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import type { TimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { buildArchivedTicket, TIMELINE } from '../../support/killed-store.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { createMockScreen } from './mock-screen.js';

const FACTS: DemoFacts = {
  fault: 'node_kill',
  rightEnd: { kind: 'repaired', cause: 'process-dead' },
  confirmedAt: '2026-01-02T03:04:02.000Z',
  events: TIMELINE,
  status: archivedStatus(buildArchivedTicket()),
  faultTruth: 'gone',
  profile: 'fast',
};

/** Summarises the killed store's ticket as if it had ended in another phase. */
const summarise = ({
  phase = 'resolved',
  status = FACTS.status,
  ...changes
}: Partial<DemoFacts> & { phase?: string }) => summariseDemo({ ...FACTS, ...changes, status: { ...status, phase } });
const summariseNoTicketDemo = (changes: Partial<DemoFacts>) =>
  summariseDemo({ ...FACTS, ...changes, status: null, events: [] });

describe('the demo summary', () => {
  it('measures times from when the fault was confirmed', () => {
    expect(summariseDemo(FACTS)).toEqual({
      fault: 'node_kill',
      ticket: 'tikv/7',
      phase: 'resolved',
      end: 'repaired',
      right: true,
      proof: 'healthy',
      causeGone: true,
      faultTruth: 'gone',
      detectMs: 3_000,
      repairMs: 17_000,
      provenMs: 28_000,
      looks: 2,
      acts: 1,
      reasoner: 'rules',
      turns: 2,
      profile: 'fast',
    });
  });

  it('has null for stages that were not reached, and unknown for values that were not measured', () => {
    const status = { ...FACTS.status, proof: null };
    const events = TIMELINE.filter((event) => event.type === 'filed');
    expect(summarise({ ...FACTS, phase: 'escalated', status, events })).toMatchObject({
      proof: 'unknown',
      causeGone: 'unknown',
      detectMs: 3_000,
      repairMs: null,
      provenMs: null,
      reasoner: 'none',
    });
  });

  it('passes only if the ticket is resolved, the repair is verified, and the injector sees the fault gone', () => {
    const wins = (changes: Partial<DemoFacts>) => summarise(changes).right;
    expect(wins({})).toBe(true);
    expect(wins({ phase: 'escalated' })).toBe(false);
    expect(wins({ status: { ...FACTS.status, proof: null } })).toBe(false);
    expect(wins({ faultTruth: 'unknown' })).toBe(false);
    expect(wins({ faultTruth: 'present' })).toBe(false);
  });

  it("passes a fault that Medic must not repair only if it was escalated with the right cause, regardless of the handoff summary's wording", () => {
    const beyond = { ...FACTS, rightEnd: { kind: 'escalated', cause: 'crash-loop' }, phase: 'escalated' } as const;
    const ended = (cause: string, confidence = 0.9) =>
      summarise({
        ...beyond,
        status: {
          ...FACTS.status,
          belief: { cause, confidence },
          brief: 'tikv/7 needs a person: tikv-2 died three times, and process-dead/tikv-2 is not all of it',
        },
      });
    expect(ended('crash-loop/tikv-2')).toMatchObject({ end: 'escalated', right: true });
    expect(ended('process-dead/tikv-2').right).toBe(false);
    const cause = 'pd-quorum-lost/pd';
    const status = { ...FACTS.status, belief: { cause, confidence: 0.9 } };
    expect(summarise({ ...beyond, rightEnd: { kind: 'escalated', cause }, status }).right).toBe(true);
    expect(ended('crash-loop/tikv-2', 0.4).right).toBe(false);
    expect(summarise({ ...beyond, status: { ...FACTS.status, belief: null } }).right).toBe(false);
    expect(summarise({ ...beyond, phase: 'resolved' }).right).toBe(false);
  });

  it('passes a self-clearing fault only if no action was taken', () => {
    const alone = { ...FACTS, rightEnd: { kind: 'self-cleared' }, phase: 'self-cleared' } as const;
    const status = (acts: number) => ({ ...FACTS.status, spent: { ...FACTS.status.spent, acts } });
    expect(summarise({ ...alone, status: status(0) })).toMatchObject({ end: 'self-cleared', right: true });
    expect(summarise({ ...alone, phase: 'no-fault', status: status(0) }).right).toBe(true);
    expect(summarise({ ...alone, status: status(1) }).right).toBe(false);
    expect(summarise({ ...alone, phase: 'resolved' }).right).toBe(false);
  });

  it('passes without a ticket if none was expected, or if the fault cleared before one was opened', () => {
    const quiet = (kind: 'no-ticket' | 'self-cleared' | 'repaired', faultTruth: FaultPresence = 'gone') =>
      summariseNoTicketDemo({ fault: 'none', profile: 'fast', rightEnd: { kind }, faultTruth });
    expect(quiet('no-ticket')).toMatchObject({ ticket: null, phase: 'none', end: 'no-ticket', right: true, acts: 0 });
    expect(quiet('self-cleared').right).toBe(true);
    expect(quiet('repaired').right).toBe(false);
    expect(quiet('self-cleared', 'present').right).toBe(false);
  });
});

describe("the demo's story", () => {
  const running = { home: '/x', uiUrl: 'http://ui', metricsUrl: 'http://metrics', webUrl: 'http://page' };
  const { ticket: closed } = buildArchivedTicket();
  const proposed = TIMELINE.find((event) => event.type === 'proposed')!;
  const untilPlan = TIMELINE.slice(0, proposed.seq);
  const listLabels = (lines: string[]) =>
    lines.flatMap((line) => /^\w+(?: [a-z]+)?(?= )/.exec(line.slice(0, 10)) ?? []);

  async function tell(events: readonly TimelineEvent[], ticket: Ticket, columns?: number) {
    const { screen, out } = createMockScreen({ columns });
    const view = createStoryView(screen, '.medic');
    view.started(running);
    const printer = view.follow({ id: ticket.id, start: FACTS.confirmedAt, readTicket: async () => ticket });
    for (const event of events) await printer.print(event);
    const end = (summary: DemoSummary, expected: DemoResult['expected'] = 'repaired') =>
      view.end({ summary, expected, brief: null, running, home: '.medic' });
    return { view, out, end };
  }

  it('has one line for each stage of a repair, without IDs, confidences or timestamps', async () => {
    const plan = {
      number: 1,
      title: 'start',
      cause: proposed.proposal.cause,
      ruling: null,
      end: 'ran',
      note: '',
    } as const;
    const { out, end } = await tell(TIMELINE, { ...closed, proposals: [plan] });
    end(summariseDemo(FACTS));
    expect(listLabels(out()).join(' ')).toBe('Noticed Impact Cause Repair Approval Applied Verified Recovered Next');
    expect(out().join('\n')).not.toMatch(/\bH\d|0\.\d\d|\d\d:\d\d|http:/);
  });

  it('shows a free-form command whole', async () => {
    const command = `echo ${'x'.repeat(300)}`;
    const step = {
      ...proposed.proposal.steps[0]!,
      action: null,
      call: { kind: 'shell', host: 'lab', command },
    } as const;
    const event = { ...proposed, proposal: { ...proposed.proposal, steps: [step] } };
    const { out, end } = await tell([...untilPlan.slice(0, -1), event], closed);
    end(summariseDemo(FACTS));
    expect(out().join('\n')).toContain(command);
  });

  it.each([
    { columns: 100, canAnswer: true },
    { columns: undefined, canAnswer: false },
  ])('says how to approve a plan only if the demo keeps running: %o', async ({ columns, canAnswer }) => {
    const { view, out } = await tell(untilPlan, closed, columns);
    view.awaitApproval(closed.id);
    expect(listLabels(out()).at(-1)).toBe('Approval');
    expect(out().join('\n').includes('http://page/tickets/tikv/7')).toBe(canAnswer);
    expect(out().join('\n').includes('./medic approve tikv/7')).toBe(canAnswer);
  });

  it.each([100, undefined])(
    'says that its web page will go away unless it keeps running (columns: %s)',
    async (columns) => {
      const { view, out, end } = await tell([], closed, columns);
      view.healthy({ checks: 1, lab: 'a lab', tookMs: 1 });
      end(summariseDemo(FACTS));
      expect(out().join('\n')).toContain('http://page');
      expect(out().join('\n').includes('The demo exits')).toBe(columns === undefined);
    },
  );

  it('tells an unchanged cause once, and says if an escalation was not the expected ending', async () => {
    const escalated = {
      seq: 99,
      at: proposed.at,
      type: 'moved',
      from: 'proposing',
      to: 'escalated',
      why: 'escalated',
      because: 'no repair is left',
    } as const;
    const { out, end } = await tell([...untilPlan, escalated], { ...closed, phase: 'escalated' });
    end(summarise({ phase: 'escalated', faultTruth: 'present' }));
    expect(listLabels(out())).toEqual(['Noticed', 'Impact', 'Cause', 'Repair', 'Needs you', 'Result', 'Next']);
    expect(out().at(-2)).toMatch(/Not as expected.*escalated.*present/);
  });
});

describe("the demo's verbose output lines", () => {
  const heading = { home: '.medic', profile: 'fast', reasoner: 'rules (no ANTHROPIC_API_KEY)' };
  const running = { home: '/x', uiUrl: 'http://127.0.0.1:8233', metricsUrl: 'http://127.0.0.1:9464/metrics' };

  it('start with the instance, the profile, and the model or rules in use', () => {
    const one = createMockScreen({ columns: 100 });
    printHeading(heading, one.screen);
    expect(one.out()).toEqual([
      expect.stringMatching(
        /^medic \d+\.\d+\.\d+ · instance \.medic · profile fast · reasoner rules \(no ANTHROPIC_API_KEY\)$/,
      ),
    ]);
    const piped = createMockScreen();
    printHeading({ ...heading, reasoner: 'claude' }, piped.screen);
    expect(piped.out()[0]).toMatch(/^\d{4}-\S+Z medic {5}\d/);
    expect(piped.out()[0]).toContain('reasoner claude');
  });

  it('end with the verdict and further reading when piped', () => {
    const { screen, out } = createMockScreen();
    printDemoResult({ summary: summariseDemo(FACTS), brief: null, running, home: '/x' }, screen);
    expect(out().map((line) => line.replace(/^\S+Z /, ''))).toEqual([
      'tikv/7    resolved · time to detect 3.0 s · to repair 17.0 s · to verify 28.0 s · 2 queries · 1 action · verification: healthy · the fault is gone',
      'report    /x/tickets/tikv-7.md',
      'read      ./medic ticket timeline tikv/7 --home /x',
    ]);
  });

  it('end on a terminal with the links that stay available, and commands that match the home directory', () => {
    const { screen, out } = createMockScreen({ columns: 120 });
    printDemoResult(
      {
        summary: summariseDemo(FACTS),
        brief: null,
        running: { ...running, webUrl: 'http://localhost:8470' },
        home: '.medic',
      },
      screen,
    );
    expect(out().slice(3)).toEqual([
      'read      ./medic ticket timeline tikv/7',
      'web       http://localhost:8470/tickets/tikv/7',
      'workflow  http://127.0.0.1:8233/namespaces/default/workflows/ticket%2Ftikv%2F7',
      'metrics   http://127.0.0.1:9464/metrics',
      'next      ./medic lab inject node_kill',
      '          Ctrl-C stops everything',
    ]);
  });

  it('report only that there was no ticket when none was opened', () => {
    const { screen, out } = createMockScreen();
    const quiet = { fault: 'none', profile: 'fast', rightEnd: { kind: 'no-ticket' } } as const;
    printDemoResult(
      { summary: summariseNoTicketDemo({ ...quiet, faultTruth: 'gone' }), brief: null, running, home: '/x' },
      screen,
    );
    expect(out().map((line) => line.replace(/^\S+Z /, ''))).toEqual(['end       no ticket · the fault is gone']);
  });

  it('show the handoff summary of an escalated ticket, and its report so far', () => {
    const { screen, out } = createMockScreen();
    const summary = summarise({ ...FACTS, phase: 'escalated' });
    printDemoResult({ summary, brief: 'tikv/7 needs a person\nboard', running, home: '/x' }, screen);
    expect(out().map((line) => line.replace(/^\S+Z /, ''))).toEqual([
      '          tikv/7 needs a person',
      '          board',
      expect.stringContaining('tikv/7    escalated'),
      'report    /x/tickets/tikv-7.md',
      'read      ./medic ticket timeline tikv/7 --home /x',
    ]);
  });

  it('say which process died, how, and when it was restarted', () => {
    const event = { name: 'worker', code: null, signal: 'SIGKILL', afterMs: 12_100 } as const;
    expect(describeChildEvent({ ...event, what: 'died' })).toBe(
      'worker died (SIGKILL) after 12.1 s; restarting the process',
    );
    expect(describeChildEvent({ ...event, what: 'restarted' })).toBe('worker is back up after 12.1 s');
    expect(describeChildEvent({ ...event, what: 'gave-up', signal: null, code: 1 })).toBe(
      'worker keeps crashing (exit 1) and will not be restarted; see its log',
    );
  });
});

describe("the demo's preflight check", () => {
  it('requires that the fault exists', async () => {
    await expect(checkDemo({ fault: 'node_kil', stores: 4 })).rejects.toThrow(
      'unknown fault node_kil. Did you mean node_kill?',
    );
    await expect(checkDemo({ fault: 'flood', stores: 4 })).rejects.toThrow(
      'unknown fault flood; available faults: node_kill, process_pause',
    );
  });

  it('requires that the fault applies to the named service', async () => {
    await expect(checkDemo({ subject: 'rate-limiter', fault: 'node_kill', stores: 4 })).rejects.toThrow(
      'node_kill is a fault for tikv, not for rate-limiter',
    );
    await checkDemo({ subject: 'rate-limiter', fault: 'redis_kill', target: 'redis-1', stores: 4 });
    await checkDemo({ subject: 'rate-limiter', fault: 'none', stores: 4 });
  });

  it('rejects playbooks without hosts, and an unreadable directory', async () => {
    const checked = (playbooks: string, machines: boolean) =>
      checkDemo({ fault: 'node_kill', stores: 4, playbooks, machines });
    await expect(checked('playbooks', false)).rejects.toThrow(
      '--playbooks requires --machines: playbooks run on hosts, and the local lab has none',
    );
    await expect(checked('no/such/folder', true)).rejects.toThrow('no/such/folder');
    await checked('playbooks', true);
  });

  it('requires that the target will exist in the lab', async () => {
    const checked = (fault: string, target: string, stores = 4) => checkDemo({ fault, target, stores });
    await expect(checked('node_kill', 'tikv-9')).rejects.toThrow(
      '--target must be one of tikv-0, tikv-1, tikv-2, tikv-3 for node_kill, not tikv-9',
    );
    await expect(checked('node_kill', 'tikv-3', 3)).rejects.toThrow('one of tikv-0, tikv-1, tikv-2 for');
    await expect(checked('pd_leader_kill', 'tikv-0')).rejects.toThrow('one of pd-0, pd-1, pd-2 for');
    for (const [fault, target] of [
      ['node_kill', 'tikv-3'],
      ['two_pds_down', 'pd-2'],
      ['none', 'anything'],
    ] as const)
      await checked(fault, target);
  });

  it('checks that the summary is writable, without creating or changing the file', async () => {
    const folder = createTemporaryFolder();
    const file = join(folder, 's.json');
    await checkDemo({ fault: 'node_kill', stores: 4, summary: file });
    expect(existsSync(file)).toBe(false);
    writeFileSync(file, 'old');
    await checkDemo({ fault: 'node_kill', stores: 4, summary: file });
    expect(readFileSync(file, 'utf8')).toBe('old');
  });

  it('rejects a summary path that is in a missing directory or is itself a directory', async () => {
    const folder = createTemporaryFolder();
    const missing = join(folder, 'none', 's.json');
    const refused = (summary: string) => checkDemo({ fault: 'node_kill', stores: 4, summary });
    await expect(refused(missing)).rejects.toThrow(`cannot write ${missing} (ENOENT)`);
    await expect(refused(folder)).rejects.toThrow(`cannot write ${folder} (EISDIR)`);
  });
});
