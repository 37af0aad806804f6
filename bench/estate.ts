import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parseSubject } from '../app/config/subject.js';
import { getMeasuredCommit } from '../app/eval/commit.js';
import type { HealthyWorker } from '../src/telemetry/server.js';
import { type SimulatedHost, startSimulatedHosts, UNITS } from './estate/simulated-hosts.js';
import { listProcessGroupPids, readTotalProcessCost } from './process-cost.js';
import { startWorkerFleet, type WorkerFleet } from './worker-fleet.js';

/*
 * Measures one worker that monitors healthy hosts with five services each. The worker, Temporal, the port probes and
 * the processes that the worker starts are real. `ssh` and the hosts are simulated, so the figures leave out OpenSSH's
 * own CPU and memory.
 *
 *     node dist/bench/estate.js  # 20 hosts, then 200
 *     node dist/bench/estate.js --hosts 200 --warm-seconds 300 --seconds 60
 *
 * The measurement starts when every node has a snapshot, or after `--warm-seconds`. If `snapshotsAtStart` is below
 * `services`, it includes start-up work. Prints a line of JSON for each size. Exits with 1 if a ticket opened, a process
 * died, or a host did not have exactly one connection throughout, apart from its renewal.
 */

const SAMPLE_MS = 5_000;
const RENEWAL_MS = 5 * 60_000;
const { PATH } = process.env;
const { values } = parseArgs({
  options: {
    hosts: { type: 'string', default: '20,200' },
    'warm-seconds': { type: 'string', default: '50' },
    seconds: { type: 'string', default: '20' },
  },
});

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);
const round = (value: number) => Number(value.toFixed(2));

async function startService({ address }: SimulatedHost, at: number, unit: string) {
  const server = createServer((socket) => socket.destroy()).listen(0, address);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const hosts = [{ name: `h${at}`, address, transport: 'ssh' }];
  return {
    server,
    subject: parseSubject({ name: `h${at}-${unit}`, type: 'service', environment: 'production', hosts, unit, port }),
  };
}

async function measureSize(count: number) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-estate-'));
  const { hosts, close } = await startSimulatedHosts(count, folder);
  process.env.PATH = `${folder}:${PATH}`;
  const services = await Promise.all(hosts.flatMap((host, at) => UNITS.map((unit) => startService(host, at, unit))));
  const subjects = services.map(({ subject }) => subject);
  const died: string[] = [];
  const fleet = await startWorkerFleet({ folder, subjects, workers: 1, report: ({ name }) => died.push(name) });
  try {
    const countSnapshots = () =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => /snapshots\/.*\.gz$/.test(path))
        .length;
    const warmUntilMs = Date.now() + 1_000 * Number(values['warm-seconds']);
    while (Date.now() < warmUntilMs && countSnapshots() < subjects.length) await pause(2_000);
    const atStart = {
      snapshotsAtStart: countSnapshots(),
      loginsPerHostAtStart: round(sum(hosts.map(({ logins }) => logins)) / count),
    };
    const measured = await measure(fleet, hosts);
    const { links = {} } = (await (await fetch(new URL('/healthz', fleet.metricsUrls[0]))).json()) as HealthyWorker;
    const { count: tickets } = await fleet.client.workflow.count('WorkflowType = "ticket"');
    return {
      hosts: count,
      services: subjects.length,
      commit: getMeasuredCommit(),
      ...atStart,
      ...measured,
      dependencies: {
        learned: sum(Object.values(links).map((one) => one.dependencies.length)),
        of: subjects.length - UNITS.length,
      },
      tickets,
      ownProblems: fleet.listOwnProblems(),
      processesThatDied: died,
      holds: measured.hostsWithOneConnection === count && tickets === 0 && died.length === 0,
    };
  } finally {
    await fleet.stop();
    close();
    for (const { server } of services) server.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function measure({ processes, metricsUrls: [url = ''] }: WorkerFleet, hosts: readonly SimulatedHost[]) {
  // A command that the worker has just forked is briefly in its group.
  const groups = Object.entries(processes).map(([name, leader]) => ({ name, pids: listProcessGroupPids(leader) }));
  await pause(500);
  for (const group of groups)
    group.pids = listProcessGroupPids(processes[group.name] ?? 0).filter((pid) => group.pids.includes(pid));
  const read = async () => {
    const counts = (await (await fetch(url)).text()).matchAll(/^medic_observations_total\S+ (\S+)/gm);
    return {
      samples: sum([...counts].map(([, count]) => Number(count))),
      commands: sum(hosts.map(({ commands }) => commands)),
      logins: hosts.map(({ logins }) => logins),
      costs: groups.map(({ name, pids }) => ({ name, ...readTotalProcessCost(pids) })),
      atMs: performance.now(),
    };
  };
  const before = await read();
  await pause(1_000 * Number(values.seconds));
  const after = await read();
  const tookMs = after.atMs - before.atMs;
  const logins = after.logins.map((total, at) => total - (before.logins[at] ?? 0));
  return {
    seconds: Math.round(tookMs / 1_000),
    hostsWithOneConnection: hosts.filter(
      ({ open }, at) => open === 1 && (logins[at] ?? 0) <= Math.ceil(tookMs / RENEWAL_MS),
    ).length,
    newLogins: sum(logins),
    commandsPerHostMinute: round((60_000 * (after.commands - before.commands)) / tookMs / hosts.length),
    samplesOfThoseDue: round((SAMPLE_MS * (after.samples - before.samples)) / tookMs / hosts.length / UNITS.length),
    percentOfOneCore: Object.fromEntries(
      after.costs.map(({ name, cpuMs }, at) => [
        name,
        round((100 * (cpuMs - (before.costs[at]?.cpuMs ?? 0))) / tookMs),
      ]),
    ),
    memoryMiB: Object.fromEntries(after.costs.map(({ name, rssBytes }) => [name, Math.round(rssBytes / 2 ** 20)])),
    machineLoad1: loadavg()[0],
  };
}

for (const count of values.hosts.split(',').map(Number)) {
  const result = await measureSize(count);
  process.stdout.write(`${JSON.stringify(result)}\n`);
  if (!result.holds) process.exitCode = 1;
}
