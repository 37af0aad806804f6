import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { packageRoot } from '../../src/util/package-root.js';
import { serveHttp, type TestServer } from '../support/http-server.js';
import { type ServicesMedic, startServicesMedic } from '../support/services-medic.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-checks-'));
/** The service increments its error counter on every scrape until this file exists. */
const repaired = join(folder, 'repaired');
let server: TestServer;
let medic: ServicesMedic;

beforeAll(async () => {
  let errors = 0;
  server = await serveHttp((_, response) => {
    errors += existsSync(repaired) ? 0 : 1;
    response.end(`errors_total ${errors}\n`);
  });
  writeFileSync(
    join(folder, 'marker-missing.yaml'),
    `id: marker-missing
title: "{{node}} has lost its marker"
symptom: has-errors
sources:
  marker: { command: ls ${repaired} }
when: status(marker) != 0
repair:
  title: create the marker
  risk: none
  steps:
    - run: touch ${repaired}
      describe: create the marker
      undo: { run: rm ${repaired} }
`,
  );
  writeFileSync(
    join(folder, 'medic.yaml'),
    `version: 1
subjects:
  - name: web
    type: service
    environment: test
    autonomy: ask
    hosts: [{ name: web-1, address: 127.0.0.1, transport: local }]
    port: ${new URL(server.origin).port}
    sources:
      metrics: { prometheus: "http://{{address}}/metrics" }
    checks:
      - ./marker-missing.yaml
      - { id: broken, when: metrcs.x > 1 }
      - { id: never-known, when: metrics.absent > 1 }
      - id: has-errors
        title: "{{node}} has errors"
        when: increase(metrics.errors_total, '1h') > 0
`,
  );
  medic = await startServicesMedic(folder, { env: {}, profile: 'real' });
}, 240_000);

afterAll(async () => {
  await medic?.stop();
  await server?.close();
  rmSync(folder, { recursive: true, force: true });
}, 120_000);

it('repairs the failure mode behind a windowed check, verifies both, and replays the ticket', async () => {
  const ticket = await medic.waitForProposal('web', { class: 'marker-missing', target: 'web-1' });
  expect((await medic.cli('status')).stdout).toMatch(/skipped because of configuration errors.*never-known/s);
  await medic.approveUntil(ticket, 'resolved');
  const whatIf = await medic.cli('whatif', ticket, '--at', '1', '--reasoner', 'rules');
  expect(whatIf.stdout).toContain('ends as resolved');
  const backtest = await medic.cli('backtest', '--policy', join(packageRoot(), 'policies', 'lab.yaml'));
  expect(backtest.stdout + backtest.stderr).toContain(' 0 undetermined');
}, 600_000);
