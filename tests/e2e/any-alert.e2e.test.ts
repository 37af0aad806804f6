import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { EXIT } from '../../app/cli/exit-codes.js';
import type { InvestigationReport } from '../../app/cli/investigate-report.js';
import { toShortName } from '../../src/config/render-config.js';
import { runCli } from '../app/cli/command-runner.js';
import { withMonitoring } from '../src/tools/monitoring.js';
import { serveMessagesApi } from '../support/messages-api.js';
import { startReceiver } from '../support/receiver.js';
import { until } from '../support/until.js';

const cwd = mkdtempSync(join(tmpdir(), 'medic-any-alert-'));
const home = join(cwd, '.medic');
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const medic = (...args: string[]) => execa(resolve('medic'), [...args, '--home', home], { cwd, reject: false });

async function investigate(...args: string[]): Promise<InvestigationReport> {
  const { exitCode, stdout, stderr } = await medic('investigate', '--json', '--reasoner', 'rules', ...args);
  if (exitCode !== EXIT.findings) throw new Error(`exit code ${exitCode}: ${stderr}`);
  return JSON.parse(stdout).value;
}

const HOST = toShortName(hostname(), 'h');
const MONITORING = {
  instance: 'localhost:9100',
  metrics: () => 'queue_length 42\n',
  rules:
    'groups: [{ name: all, rules: [{ alert: QueueLong, expr: queue_length > 10, labels: { severity: critical } }] }]',
};
const PATIENCE = { deadlineMs: 120_000, everyMs: 250 };

describe('a complaint in plain words', () => {
  it('reaches the model, and is kept as an aborted ticket after Ctrl-C', async () => {
    const model = await serveMessagesApi(() => new Promise(() => {}));
    const own = mkdtempSync(join(cwd, 'complaint-'));
    const env = { ANTHROPIC_API_KEY: 'sk-ant-test-key', ANTHROPIC_BASE_URL: model.origin };
    const args = ['investigate', 'checkout is slow', '--host', 'local', '--home', own, '--json'];
    const command = execa(resolve('medic'), args, { cwd: own, env, reject: false });
    const asked = until('the model is asked', async () => model.requests[0], PATIENCE);
    const request = await asked.finally(() => command.kill('SIGINT'));
    const { exitCode, stdout } = await command.finally(model.close);
    expect(JSON.stringify(request.messages)).toContain('checkout is slow');
    expect(exitCode).toBe(130);
    expect(JSON.parse(stdout).value.incidents).toMatchObject([{ ticket: 'alerts.other/900001', status: 'aborted' }]);
  }, 180_000);
});

describe('an alert that belongs to no service', () => {
  it(
    'is explained from flags alone, and later by a running Medic that pages no one and is not asked twice',
    () =>
      withMonitoring(MONITORING, async ({ prometheus, alertmanager }) => {
        const readAlerts = async () => (await fetch(`${alertmanager}/api/v2/alerts`)).text();
        await until('the alert fires', async () => (await readAlerts()).includes('QueueLong') || undefined, PATIENCE);
        const { incidents } = await investigate('--prometheus', prometheus, '--host', 'local');
        expect(incidents).toMatchObject([
          { ticket: `host.${HOST}/900001`, status: 'investigated', severity: 'critical' },
        ]);
        expect(incidents[0]?.structuredSummary?.alert.join('\n')).toMatch(/\b42\b.*queue_length > 10/s);
        for (const command of ['show', 'replay'])
          expect(await runCli(command, `host.${HOST}/900001`, '--home', home)).toMatchObject({ code: EXIT.ok });

        const pager = await startReceiver();
        const config = {
          version: 1,
          tools: { prometheus: { url: prometheus }, alertmanager: { url: alertmanager } },
          hosts: [{ name: HOST, address: '127.0.0.1', transport: 'local' }],
          notify: [{ name: 'pager', type: 'webhook', url: pager.url, secret: { file: 'secret' } }],
        };
        writeFileSync(join(cwd, 'medic.yaml'), JSON.stringify(config));
        writeFileSync(join(cwd, 'secret'), 'the-key-of-the-test-pager', { mode: 0o600 });
        const up = medic('up', '--reasoner', 'rules');
        try {
          const listSent = () =>
            pager.received.map(({ body }) => JSON.parse(body).value).filter(({ ticket }) => ticket);
          await until('the ticket and its findings are announced', async () => listSent()[1], PATIENCE);
          expect(await investigate()).toMatchObject({ investigations: 0, incidents: [{ ticket: `host.${HOST}/1` }] });
          const notice = { kind: 'filed', ticket: `host.${HOST}/1` };
          expect(listSent()).toMatchObject([notice, notice]);
        } finally {
          up.kill('SIGTERM');
          await Promise.all([up, pager.close()]);
        }
      }),
    300_000,
  );
});
