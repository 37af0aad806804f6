import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { withPodPermission } from '../../../activities/host-access.js';
import { loadSubjectChecks } from '../../../app/config/checks.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { EVERYTHING } from '../../../src/checks/sources/parse-body.js';
import { type ReadDeps, readSource } from '../../../src/checks/sources/read.js';
import type { Step, StepPolicyDecision } from '../../../src/domain/approval/proposal.js';
import { success } from '../../../src/domain/result.js';
import { openHomeStore } from '../../../src/evidence/home.js';
import { createHttpJournal } from '../../../src/host/http-journal.js';
import { createPodJournal } from '../../../src/host/pod.js';
import type { ExecRequest } from '../../../src/kubernetes/exec.js';
import { getSubjectType } from '../../../subjects/registry.js';
import { openPodShell } from '../../../subjects/service/pod-shell.js';
import type { Workload } from '../../../subjects/shared/pods/state.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-pod-shell-'));
afterAll(() => rmSync(folder, { recursive: true }));

const containers = [
  { name: 'proxy', ports: [15001], startedAt: 'now' },
  { name: 'db', ports: [5432], startedAt: 'now' },
];
const pods = Array.from({ length: 200 }, (_, at) => ({ name: `db-${at}`, containers }));

/** The container is a local process. */
function open({ allowed = true, hangs = false } = {}) {
  const requests: ExecRequest[] = [];
  const { enter } = openPodShell(
    { port: 5432 },
    { listWorkloads: () => [{ pods } as unknown as Workload] },
    {
      namespace: 'shop',
      client: {
        location: '',
        request: async ({ method }) => ({
          status: 200,
          node: null,
          body: method ? JSON.stringify({ status: { allowed } }) : '$(é)\n',
        }),
      },
      async waitForTurn() {},
      async exec(request) {
        requests.push(request);
        if (hangs) return new Promise(() => {});
        const {
          argv: [program = '', ...words],
          input = '',
        } = request;
        const { stdout, exitCode = -1 } = await execa(program, words, { input, reject: false });
        request.onOutput(Buffer.from(stdout));
        return success(exitCode);
      },
    },
  );
  const records = createHttpJournal({ objects: openHomeStore(mkdtempSync(join(folder, 'home'))), now: Date.now });
  const run = (command: string, step = 0) =>
    createPodJournal(enter, { kind: 'shell', host: 'db-0', command }, records).runOnce({
      key: { run: 'r', proposal: 'p', step, try: 1 },
      command,
      limits: { timeoutMs: hangs ? 20 : 20_000 },
    });
  return { enter, run, requests };
}

describe('a command in a pod', () => {
  it('runs once, in the container that has the port, without sudo', async () => {
    const { run, requests } = open();
    const command = `sudo -n bash -c "runuser -u nobody -- env A=1 bash -c 'echo \\$A; exit 3'"`;
    expect(await run(command)).toMatchObject({ kind: 'ran', outcome: { exitCode: 3, head: '1' } });
    expect(await run(command)).toMatchObject({ kind: 'already', entry: { outcome: { exitCode: 3 } } });
    expect(requests).toMatchObject([{ pod: 'db-0', container: 'db' }]);
  });

  it("gets the container's log as text", async () => {
    expect(await open().run('container_log 30')).toMatchObject({ outcome: { head: '$(é)' } });
  });

  it('has an unknown outcome after a timeout, and is not started again meanwhile', async () => {
    const { run, requests } = open({ hangs: true });
    expect([(await run('true')).kind, (await run('true', 1)).kind, requests.length]).toEqual(['unknown', 'unknown', 1]);
  });

  it.each([
    [true, 'response'],
    [false, 'unavailable'],
  ])("can be a source that lists the pod's processes (exec: %s)", async (allowed, kind) => {
    const subject = { commandClassifiers: [], httpClassifiers: [] };
    const service = { subject, hosts: new Map(), endpoints: () => ({}), enterPod: open({ allowed }).enter };
    const deps = { open: service, self: { ...EMPTY_SELF_SCOPE, pids: [7] } } as unknown as ReadDeps;
    const variant = { kind: 'command', template: 'ls /proc/[0-9]*/stat', on: 'db-0', readOnly: true } as const;
    const request = { variant, node: null, needs: EVERYTHING, timeoutMs: 20_000, signal: new AbortController().signal };
    expect((await readSource(request, deps)).kind).toBe(kind);
  });

  it('does not run without the permission', async () => {
    const { run, requests } = open({ allowed: false });
    expect([await run('true'), requests]).toEqual([
      { kind: 'not-run', reason: expect.stringContaining('pods/exec') },
      [],
    ]);
  });

  it.each([
    ['reload/1', 'db-0', 'needs-approval'],
    [null, 'db-0', 'forbidden'],
    ['reload/1', 'other-0', 'forbidden'],
    ['reload/1', 'db-199', 'forbidden'],
  ])('from the action %s on %s is %s', async (action, host, kind) => {
    const step = { action, call: { kind: 'shell', host, command: 'true' } } as Step;
    const ruled = { ruling: { kind: 'needs-approval' } } as StepPolicyDecision;
    expect((await withPodPermission({ hosts: new Map(), enterPod: open().enter }, step, ruled)).ruling.kind).toBe(kind);
  });
});

it.each([
  ['nginx', { operations: { reload: { run: 'nginx -s reload' } } }],
  ['postgresql', { operations: { reload: { run: expect.stringMatching(/^psql -d/) } } }],
  ['patroni', { operations: { reload: { run: expect.stringMatching(/^patronictl reload/) } } }],
  ['haproxy', { operations: { validate: { run: 'haproxy -c -f /usr/local/etc/haproxy/haproxy.cfg' } } }],
  ['etcd', { exec: { setup: expect.stringContaining('ETCD_ROOT_PASSWORD') } }],
  ['mysql', { sql: expect.not.objectContaining({ free: expect.anything() }) }],
  ['mariadb', { queries: { accounts: { command: expect.stringMatching(/^mariadb -uroot.*global_priv/s) } } }],
])('loads the pack %s for pods', async (use, expected) => {
  const entry = { name: 'a', use, environment: 'test', kubernetes: { namespace: 'a', workloads: ['deployment/a'] } };
  const [subject] = parseMedicConfig({
    path: 'medic.yaml',
    text: JSON.stringify({ version: 1, subjects: [entry] }),
  }).subjects;
  expect(subject).toMatchObject(expected);
  expect((await loadSubjectChecks({ type: getSubjectType('service'), subject }, null)).mistakes).toEqual([]);
});
