import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { runInMachine } from '../../lab/machines/machine-exec.js';
import { findInitPid } from '../../lab/machines/processes.js';
import { type Checkouts, type Figures, mapPair, pairFigures } from './figures.js';
import { SETUPS, withServiceHosts } from './service-hosts.js';

const WARM_UP_MS = 75_000;
/** One period of the slowest routine work: each node's snapshot, and the renewal of the SSH connection. */
const WINDOW_MS = 5 * 60_000;

const SIDES = { current: 'current', baseline: 'baseline' } as const;
const CONTROL = 'control';
const HOSTS = [
  CONTROL,
  ...Object.keys(SIDES).flatMap((side) => Object.keys(SETUPS).map((one) => `${one}-${side}`)),
] as const;

/**
 * Measures the journal lines and CPU time that each checkout causes on an idle host with five services. Identical hosts
 * run side by side, and the figures of one that nobody monitors are subtracted.
 */
export function measureGuest(checkouts: Checkouts): Promise<Figures> {
  return withServiceHosts(HOSTS, async ({ dir, listServices, writeConfig }) => {
    const medics = Object.values(SIDES).map((side) => {
      const subjects = [...listServices(`units-${side}`, 'units'), ...listServices(`packs-${side}`, 'packs')];
      return startMedic(checkouts[side], writeConfig(side, { subjects }), join(dir, side));
    });
    try {
      await sleep(WARM_UP_MS);
      const figures = await measureWindow(dir);
      for (const medic of medics) await medic.requireIdle();
      return figures;
    } finally {
      await Promise.all(medics.map(({ stop }) => stop()));
    }
  });
}

function startMedic(checkout: string, config: string, home: string) {
  const medic = join(checkout, 'medic');
  const up = execa(medic, ['up', '--config', config, '--home', home, '--reasoner', 'rules'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    reject: false,
    forceKillAfterDelay: false,
  });
  return {
    async requireIdle() {
      const { stdout } = await execa(medic, ['tickets', '--all', '--json', '--home', home], { reject: false });
      if (up.exitCode !== null || JSON.parse(stdout).value?.length !== 0)
        throw new Error(`${medic} stopped or opened a ticket, so its hosts were not idle: ${stdout}`);
    },
    async stop() {
      up.kill();
      await up;
    },
  };
}

async function measureWindow(dir: string): Promise<Figures> {
  const readAll = async () =>
    new Map(await Promise.all(HOSTS.map(async (name) => [name, await readCost(dir, name)] as const)));
  const before = await readAll();
  await sleep(WINDOW_MS);
  const after = await readAll();
  const subtract = (side: string) =>
    (['JournalLines', 'CpuMs'] as const).flatMap((cost) => {
      const getUsed = (name: string) => Number(after.get(name)?.[cost]) - Number(before.get(name)?.[cost]);
      return Object.keys(SETUPS).map((setup) => [setup + cost, getUsed(`${setup}-${side}`) - getUsed(CONTROL)]);
    });
  return pairFigures(
    mapPair(SIDES, (side) => Object.fromEntries(subtract(side))),
    Math.round,
  );
}

/** A machine's control group counts all its processes, including sshd, systemd and those that have ended. */
async function readCost(dir: string, name: string) {
  const root = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup';
  const groups = readFileSync(`/proc/${findInitPid(dir, name)}/cgroup`, 'utf8');
  const [, group = ''] = /^0::(.+?)(\/init\.scope)?$/m.exec(groups) ?? [];
  const [, usec] = /^usage_usec (\d+)/.exec(readFileSync(join(root, group, 'cpu.stat'), 'utf8')) ?? [];
  const lines = await runInMachine(dir, name, ['sh', '-c', 'journalctl -q | wc -l']);
  return { CpuMs: Number(usec) / 1_000, JournalLines: Number(lines) };
}
