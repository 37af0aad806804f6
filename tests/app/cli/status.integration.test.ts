import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type MedicStatus, statusTable } from '../../../app/cli/status-table.js';
import { openInstance } from '../../../app/instance/process/instance.js';
import { ticketId } from '../../../src/domain/ids.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { compiledFile, packageRoot } from '../../../src/util/package-root.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { until } from '../../support/until.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner(['status', 'down', 'lab']);
const NOON = Date.parse('2026-12-24T12:00:00.000Z');

const RUNNING: MedicStatus = {
  home: '/srv/medic',
  medic: { pid: 42, since: '2026-12-24T11:46:00.000Z', isUp: true },
  temporal: { address: '127.0.0.1:7233', ui: 'http://127.0.0.1:8233', answers: true },
  worker: { answers: true, busy: null, metrics: 'http://127.0.0.1:9464/metrics' },
  labs: [{ dir: '/srv/medic/lab', nodes: 7, running: 6 }],
  subjects: [
    { name: 'tikv', lastLook: '2026-12-24T11:59:59.000Z' },
    { name: 'orders', lastLook: '2026-12-24T11:50:00.000Z' },
    { name: 'new', lastLook: null },
  ],
  frozen: [{ subject: 'tikv', by: 'ana', reason: 'upgrade' }],
  gate: {
    slots: { used: 1, limit: 3 },
    repairs: [{ ticket: ticketId('orders', 1), stage: 'verifying', lockedHosts: [] }],
    waiting: [],
    stops: [],
    failing: [],
    groups: [],
  },
  tickets: {
    open: 2,
    needSomebody: [
      { ticket: ticketId('tikv', 3), phase: 'escalated', symptom: 'PD has no quorum', waitsFor: 'a person' },
    ],
    from: 'temporal',
  },
};

const rows = (seen: MedicStatus) =>
  Object.fromEntries(statusTable(seen, { home: '.medic', now: NOON }).rows.map(([what = '', state]) => [what, state]));

describe('medic status', () => {
  it('distinguishes a lab that is not responding from one that is not running', () => {
    const lab = { dir: '/lab', nodes: 0, running: 0 };
    expect(rows({ ...RUNNING, labs: [lab] }).lab).toBe('not running · /lab');
    expect(rows({ ...RUNNING, labs: [{ ...lab, timedOut: true }] }).lab).toBe('not responding · /lab');
  });

  it('shows running processes, monitored and stale services, and tickets that need attention', () => {
    expect(rows(RUNNING)).toEqual({
      repairs: '1 of 3 slots in use · orders/1 verifying',
      medic: 'running, pid 42, since 2026-12-24T11:46:00.000Z (14 min)',
      home: '/srv/medic',
      temporal: '127.0.0.1:7233 is responding · ui http://127.0.0.1:8233',
      worker: 'running · metrics http://127.0.0.1:9464/metrics',
      lab: '6 of 7 nodes running · /srv/medic/lab',
      tikv: 'monitored, last polled 1 s ago',
      orders: 'not monitored since 2026-12-24T11:50:00.000Z (10 min)',
      new: 'not polled yet',
      frozen: 'tikv, by ana: upgrade',
      tickets: '2 open, 1 needs a person: ./medic show tikv/3',
      'tikv/3': 'escalated: PD has no quorum · waiting for a person',
    });
  });

  it('names the open tickets that blame a service', () => {
    const subjects = [{ ...RUNNING.subjects[0]!, blamedBy: ['host.kv-1/2'] }];
    expect(rows({ ...RUNNING, subjects }).tikv).toBe('monitored, last polled 1 s ago · open ticket host.kv-1/2');
  });

  it('names unknown checks and coverage gaps', () => {
    const subjects = [{ ...RUNNING.subjects[0]!, unknownChecks: ['store-up'], missingSources: ['host access'] }];
    expect(rows({ ...RUNNING, subjects }).tikv).toBe(
      'monitored, last polled 1 s ago · cannot check: store-up · missing data sources: host access',
    );
  });

  it('names a problem of Medic itself', () => {
    const problems = [{ about: 'stalled', of: ['tikv/1'], text: 'tikv/1 is not progressing\n\ndetails' }] as const;
    expect(rows({ ...RUNNING, problems })).toMatchObject({ problem: 'tikv/1 is not progressing' });
  });

  it('says who opened each maintenance window, and why', () => {
    const maintenance = [
      {
        subject: 'host.db-1',
        id: 'm1',
        target: null,
        until: '2030-01-01T00:00:00.000Z',
        by: 'ana (silence)',
        reason: 'new disk',
      },
    ];
    expect(rows({ ...RUNNING, maintenance }).maintenance).toMatch(/^host.db-1 m1 .*ana \(silence\): new disk$/);
  });

  it('does not call a service unfrozen while its dispatcher is stuck, and names the command that replaces it', () => {
    const problems = [{ about: 'workflows', of: ['desk/tikv'], text: '1 workflow stuck: desk/tikv' }] as const;
    expect(rows({ ...RUNNING, frozen: [], problems })).toMatchObject({
      frozen: expect.stringMatching(/^not known/),
      '': 'temporal workflow terminate --workflow-id desk/tikv',
    });
  });

  it('reports components that are not responding', () => {
    const worker = { answers: false, busy: null, metrics: 'http://127.0.0.1:9464/metrics' };
    expect(rows({ ...RUNNING, worker, subjects: [], frozen: null })).toMatchObject({
      worker: 'not responding at http://127.0.0.1:9464/metrics',
      subjects: 'nothing is being monitored: no worker is responding',
      frozen: 'not known: the query timed out',
    });
  });

  it('prints the start command and archived ticket count, and exits with 4, when Medic is not running', async () => {
    const home = createTemporaryFolder();
    const history = join(packageRoot(), 'tests', 'histories', 'worker-killed-while-investigating.json');
    await createArchive({ home }).save(buildArchivedTicket({ history: readFileSync(history, 'utf8') }));
    const { code, out } = await runCli('status', '--home', home);
    expect([code, out]).toEqual([
      4,
      [
        `medic\tnot running; start it with ./medic up --home ${home}`,
        `home\t${home}`,
        'tickets\tnone open (from the archive only)',
      ],
    ]);
    const { out: json } = await runCli('status', '--json', '--home', home);
    expect(JSON.parse(json.join('\n'))).toMatchObject({
      apiVersion: 'medic/v1',
      kind: 'status',
      value: { home, medic: null, temporal: null, worker: null, labs: [], tickets: { open: 0, from: 'archive' } },
    });
  });
});

/** Script that locks a home directory as Medic does, and exits 0.3 s after SIGTERM. */
const LOCK_HOLDER_SCRIPT = `
  const { openInstance } = await import(process.argv[1]);
  const instance = openInstance({ home: process.argv[2] });
  instance.publish({ address: '127.0.0.1:1', namespace: 'default', taskQueuePrefix: 'medic', labDir: process.argv[3],
    ports: {}, processes: { temporal: 1, lab: 2, worker: 3 } });
  process.on('SIGTERM', () => setTimeout(() => process.exit(143), 300));
  setInterval(() => {}, 1000);
  console.log('held');
`;

describe('a running Medic instance', () => {
  let holder: ChildProcess | undefined;
  afterEach(() => void holder?.kill('SIGKILL'));

  async function hold(home: string): Promise<ChildProcess> {
    const module = compiledFile('app/instance/process/instance.ts');
    const args = ['--input-type=module', '-e', LOCK_HOLDER_SCRIPT, module, home, join(home, 'lab')];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    holder = child;
    let childOutput = '';
    child.stdout.on('data', (text) => {
      childOutput += text;
    });
    await until('the home to be held', () => (childOutput.includes('held') ? true : undefined));
    return child;
  }

  it('is stopped by `down`, which waits for the exit and reports what it stopped', async () => {
    const home = createTemporaryFolder();
    const { pid } = await hold(home);
    const { code, out } = await runCli('down', '--home', home);
    expect([code, out]).toEqual([
      0,
      [
        expect.stringMatching(
          new RegExp(`^stopped Medic in ${home} \\(pid ${pid}, since .*\\): temporal, lab, worker$`),
        ),
      ],
    ]);
    expect(() => openInstance({ home }).close()).not.toThrow();
    expect(await runCli('down', '--home', home)).toEqual({ code: 0, out: [`nothing was running in ${home}`], err: [] });
  });

  it('protects its lab from `lab down`, unless forced', async () => {
    const home = createTemporaryFolder();
    const child = await hold(home);
    const refused = await runCli('lab', 'down', '--home', home);
    expect([refused.code, refused.out]).toEqual([1, []]);
    expect(refused.err.join(' ')).toBe(
      `MEDIC_LAB_IN_USE  Medic in ${home} (pid ${child.pid}) is using this lab; stopping the lab would trigger tickets and repairs. ` +
        `Stop Medic first with \`./medic down --home ${home}\`, or stop only the lab with \`./medic lab down --force --home ${home}\`.`,
    );
    expect(await runCli('lab', 'down', '--force', '--home', home)).toMatchObject({
      code: 0,
      out: ['no lab was running'],
    });
  });
});
