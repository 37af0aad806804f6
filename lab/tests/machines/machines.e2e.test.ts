import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { compiledFile } from '../../../src/util/package-root.js';
import { until } from '../../../tests/support/until.js';
import { DEFAULT_SHAPE } from '../../labd/topology.js';
import { getSshConfigPath } from '../../machines/access.js';
import { stopMachines } from '../../machines/launch.js';
import { getLabMarker, removeLeftovers } from '../../machines/leftovers.js';
import { startMachines } from '../../machines/machines.js';
import { listMountsBelow } from '../../machines/mounts.js';
import { planNetwork } from '../../machines/network.js';
import { readMachinesRecord } from '../../machines/record.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';

describeMachines('machines', () => {
  const dir = mkdtempSync(join(tmpdir(), 'medic machines, '));
  const network = planNetwork(dir);
  const machines = ['one', 'two'].map((name, index) => ({ name, address: `${network.prefix}.${10 + index}` }));
  const start = () =>
    startMachines({ dir, network, machines, onProgress: (what) => process.stderr.write(`${what}\n`) });
  const on = (name: string, command: string) =>
    execFileSync('ssh', ['-F', getSshConfigPath(dir), name, command], { encoding: 'utf8' }).trim();
  /** Lists the resources that the lab has created on this machine, such as processes, mounts and the network bridge. */
  const traces = () => ({
    processes: readdirSync('/proc').filter(
      (pid) => /^\d+$/.test(pid) && readEnvironment(pid).includes(getLabMarker(dir)),
    ),
    mounts: listMountsBelow(dir),
    network: execFileSync('ip', ['-o', 'link'], { encoding: 'utf8' }).includes(network.bridge),
    rules: execFileSync('iptables', ['--wait', '-S'], { encoding: 'utf8' }).includes(network.bridge),
  });
  const NOTHING = { processes: [], mounts: [], network: false, rules: false };
  afterAll(async () => {
    await removeLeftovers(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  it(
    'are hosts with systemd and SSH that leave only their files behind, whether stopped or abandoned',
    async () => {
      const end = await start();
      expect(on('one', 'hostname; sudo -n systemctl is-active ssh; cat /proc/1/comm')).toBe('one\nactive\nsystemd');
      expect(on('two', `curl -s --max-time 5 telnet://${machines[0]?.address}:22 </dev/null | head -c 4`)).toBe('SSH-');
      on('one', 'echo kept > note; sync');
      await end();
      expect(traces()).toEqual(NOTHING);

      // Abandon the machines, as a killed process would. The next start must clean up after it.
      await start();
      expect(traces()).toMatchObject({ network: true });
      const endAgain = await start();
      expect(on('one', 'cat note')).toBe('kept');
      await endAgain();
      expect(traces()).toEqual(NOTHING);
    },
    START_TIMEOUT_MS,
  );

  it(
    'stop when the process that started them is killed, and on `down` if their keeper was killed',
    async () => {
      const first = await startInChildProcess(dir);
      process.kill(readMachinesRecord(dir)?.keeper.pid ?? 0, 'SIGKILL');
      expect(traces()).toMatchObject({ network: true });
      expect(await stopMachines(dir)).toBe('ended');
      expect(traces()).toEqual(NOTHING);
      first.kill('SIGKILL');

      const second = await startInChildProcess(dir);
      second.kill('SIGKILL');
      await until(
        'nothing to be left',
        () => (JSON.stringify(traces()) === JSON.stringify(NOTHING) ? true : undefined),
        {
          deadlineMs: 60_000,
          seen: traces,
        },
      );
    },
    START_TIMEOUT_MS,
  );
});

/** Spawns a process that starts a small cluster and keeps it running. */
async function startInChildProcess(dir: string): Promise<ChildProcess> {
  const options = {
    dir,
    spec: { profile: 'fast', shape: { ...DEFAULT_SHAPE, pds: 1, stores: 3 } },
    parentLink: 'pipe',
  };
  const script = `import { launchMachines } from ${JSON.stringify(compiledFile('lab/machines/launch.ts'))};
    await launchMachines({ ...${JSON.stringify(options)}, onProgress: () => undefined });
    console.log('up');
    setInterval(() => undefined, 1_000);`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await new Promise<void>((resolve, reject) => {
    child.stdout.once('data', () => resolve());
    child.once('exit', (code) => reject(new Error(`no machines: exit ${code}`)));
  });
  return child;
}

function readEnvironment(pid: string): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  } catch {
    return [];
  }
}
