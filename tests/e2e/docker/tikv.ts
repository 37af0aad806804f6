import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parseDocument } from 'yaml';
import type { TicketStatus } from '../../../workflows/contract.js';
import type { DockerEngine } from '../../support/docker/engine.js';
import { IS_REAL_TIKV, MEMORY_BYTES, STORE_CONFIG, STORE_NAMES, startTikvProject } from '../../support/docker/tikv.js';
import { createTikvFaults, type TikvFaults } from '../../support/docker/tikv-faults.js';
import { type IsolatedMedic, runIsolatedCli, startIsolatedMedic } from '../../support/isolated-host/medic.js';

const SUBJECT = 'shop-tikv';
const TIMEOUT_MS = 600_000;
/** By default, only the faults run that each reach into a container in a different way. See deploy/README.md. */
const HAS_ALL_FAULTS = IS_REAL_TIKV || process.env.MEDIC_FAULTS === 'all';

/**
 * A policy that pre-approves the repairs in these tests, using the first release's format and action names. Changes
 * such as file edits are not listed, because they cannot be pre-approved.
 */
const POLICY = {
  version: 1,
  environment: 'production',
  autonomy: 'playbooks',
  preApproved: [
    ...['start-store', 'start-pd-member', 'resume-process'],
    ...['delete-filter-rule', 'delete-queue', 'remove-scheduler'],
  ].map((action) => ({ action, agent: 'on-call-triage', max: '9 per target per 1h', evenIfUnreadable: true })),
};

export function describeComposeTikv(getEngine: () => DockerEngine): void {
  describe(`${IS_REAL_TIKV ? 'real' : 'simulated'} TiKV in a Compose project`, () => {
    let folder: string;
    let faults: TikvFaults;
    let medic: IsolatedMedic;
    const finished = new Set<string>();

    beforeAll(async () => {
      const engine = getEngine();
      folder = join(engine.host.folder, 'shop');
      faults = createTikvFaults(engine, await startTikvProject(engine, folder));
      await faults.waitUntilServing();
      expect(await runIsolatedCli(engine.host, folder, ['init', '--compose', 'compose.yaml'])).toMatchObject({
        exitCode: 0,
        stderr: expect.stringContaining(`${SUBJECT}: 3 PD members, 4 stores, 7 hosts`),
      });
      allowRepairs(folder, `http://${await faults.getIp('clients')}:9180`);
      medic = await startIsolatedMedic(engine.host, folder, { profile: IS_REAL_TIKV ? 'real' : 'fast' });
      for (const store of STORE_NAMES) await medic.waitForSnapshot(SUBJECT, `${store}:20160`);
      if (!HAS_ALL_FAULTS) return;
      // Inject this fault before any test runs, because the other faults also move region leaders and could leave
      // behind an open ticket about leader distribution.
      await faults.concentrateLeaders('tikv0');
      await waitForRepair('foreign-scheduler/');
    }, TIMEOUT_MS);
    afterAll(() => medic?.stop(), TIMEOUT_MS);

    /** Waits until Medic has diagnosed a cause, repaired it and verified the repair. Returns the ticket's timeline. */
    async function waitForRepair(cause: string): Promise<string> {
      const isActing = ({ ticket, phase, belief }: TicketStatus) =>
        !finished.has(ticket) &&
        belief?.cause.startsWith(cause) === true &&
        ['awaiting-approval', 'verifying', 'resolved'].includes(phase);
      const { ticket } = await medic.waitForTicket(SUBJECT, `a repair for ${cause}`, isActing);
      finished.add(ticket);
      await medic.approveUntil(ticket, 'resolved');
      return JSON.stringify(await medic.timeline(ticket));
    }
    const itRepairs = (what: string, test: () => Promise<void>) => it(`repairs ${what}`, test, TIMEOUT_MS);
    const itAlsoRepairs: typeof itRepairs = HAS_ALL_FAULTS ? itRepairs : () => {};

    itAlsoRepairs('leader concentration', async () => {
      expect(await faults.callPd('/schedulers')).not.toContain('evict-leader-scheduler');
    });

    itRepairs('a bad configuration file', async () => {
      await faults.breakConfig('tikv3');
      expect(await waitForRepair('file-changed/tikv3:20160')).toContain('edit /tikv.toml');
      expect(readFileSync(join(folder, 'tikv3.toml'), 'utf8')).toBe(STORE_CONFIG.good);
    });

    itAlsoRepairs('a killed store', async () => {
      await faults.kill('tikv0');
      expect(await waitForRepair('process-dead/tikv0:20160')).toContain('docker start shop-tikv0-1');
      expect(await faults.inspect('tikv0', '{{.State.Status}}')).toBe('running');
    });

    itAlsoRepairs('a frozen process', async () => {
      const pid = await faults.inspect('tikv1', '{{.State.Pid}}');
      await faults.freeze('tikv1');
      await waitForRepair('process-frozen/tikv1:20160');
      expect((await getEngine().host.run('ps', ['-o', 'state=', pid])).stdout).toMatch(/^[RSD]$/);
    });

    itRepairs('an out-of-memory loop', async () => {
      await faults.starveOfMemory('tikv2');
      expect(await waitForRepair('unit-changed/tikv2:20160')).toContain('out of memory');
      expect(await faults.inspect('tikv2', '{{.State.Status}} {{.HostConfig.Memory}}')).toBe(`running ${MEMORY_BYTES}`);
    });

    itAlsoRepairs('a killed PD leader', async () => {
      const leader = await faults.getPdLeader();
      await faults.kill(leader);
      await waitForRepair(`pd-member-dead/${leader}`);
      expect(await faults.inspect(leader, '{{.State.Status}}')).toBe('running');
    });

    async function expectRulesRemoved(cause: string, node: string, inject: (node: string) => Promise<unknown>) {
      await inject(node);
      expect(await faults.listRules(node)).not.toEqual([]);
      await waitForRepair(`${cause}/${node}:20160`);
      expect(await faults.listRules(node)).toEqual([]);
    }

    itRepairs('latency', () => expectRulesRemoved('slow-queue', 'tikv0', faults.delay));
    itAlsoRepairs('a one-way partition', () =>
      expectRulesRemoved('packet-filter', 'tikv1', (node) => faults.dropFrom(node, 'tikv2')),
    );
    itAlsoRepairs('packet loss', () => expectRulesRemoved('packet-filter', 'tikv2', faults.losePackets));
    itRepairs('a partition', () => expectRulesRemoved('packet-filter', 'tikv3', faults.partition));
  });
}

/** Edits the generated medic.yaml to allow repairs, as a user would, and to stop monitoring the load generator. */
function allowRepairs(folder: string, clients: string): void {
  const file = join(folder, 'medic.yaml');
  const config = parseDocument(readFileSync(file, 'utf8'));
  config.deleteIn(['services', 1]);
  for (const [key, value] of Object.entries({ autonomy: 'playbooks', policy: 'policy.yaml', clients }))
    config.setIn(['services', 0, key], value);
  writeFileSync(file, String(config));
  writeFileSync(join(folder, 'policy.yaml'), JSON.stringify(POLICY));
}
