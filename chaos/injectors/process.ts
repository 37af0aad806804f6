import { spawn } from 'node:child_process';
import * as z from 'zod';
import { isAlive, type ProcessIdentity, readProcessStatus, signalProcess } from '../../lab/labd/process-status.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { FaultPlan, Injector } from '../protocol.js';
import { runScript } from './script.js';
import type { NodeLab, Role, ServiceAdapter } from './service.js';
import type { LabNode } from './target.js';

export const ProcessSpec = z.strictObject({
  signal: z.enum(['SIGKILL', 'SIGSTOP']),
  /** Leaves systemd's restarts on, or resumes a frozen process after a few seconds. */
  recovers: z.boolean().optional(),
  /** An option that is added first, and makes every start fail. */
  badOption: z.string().optional(),
  /** Files in the data directory that are corrupted first, if they exist. */
  corrupts: z.array(z.string()).default([]),
  /** Starts the node once after the kill, in a lab that does not restart nodes by itself. */
  startsOnce: z.boolean().optional(),
});

/** Released records have one of three forms: a `ProcessIdentity`, a `process`, or `nodes`. New ones have all three. */
interface ProcessDetail extends ProcessIdentity {
  readonly process?: ProcessIdentity;
  readonly nodes?: readonly { readonly name: string; readonly detail: { readonly process: ProcessIdentity } }[];
}

const MARK = 'corrupted';
const PROBE_TIMEOUT_MS = 1_000;
const EXIT_POLLING = { withinMs: 10_000, everyMs: 50 };
const PORT_TEXTS = { answers: 'responds', refused: 'refuses connections', silent: 'is not responding' };

/** Sends a signal to the nodes' processes. It bypasses labctl, so that an exit counts as a crash. */
export function createProcessInjector(
  { signal, recovers, badOption, corrupts, startsOnce }: z.output<typeof ProcessSpec>,
  role: Role<NodeLab>,
  service: ServiceAdapter,
): Injector<ProcessDetail, NodeLab> {
  const isKill = signal === 'SIGKILL';
  const observeAll = (lab: NodeLab, plan: FaultPlan<ProcessDetail>) =>
    Promise.all(listVictims(plan).map(({ name, process }) => observeNode(lab, name, process, service)));
  const describe = (seen: readonly { description: string }[]) => seen.map(({ description }) => description).join('; ');

  async function editFiles(lab: NodeLab, node: string, command: string): Promise<string> {
    if (corrupts.length === 0) return '';
    const loop = `for file in ${corrupts.join(' ')}; do [ ! -f "$file" ] || ${command} "$file"; done`;
    return runScript(lab, node, `cd "${(await lab.inspect(node)).dataDir}" && ${loop}`);
  }
  const hasBadOption = (lab: NodeLab, node: string) => badOption !== undefined && lab.options(node).includes(badOption);
  const cannotStart = async (lab: NodeLab, node: string) =>
    hasBadOption(lab, node) || (await editFiles(lab, node, `sed -n '1{/^${MARK}/p}'`)).trim() !== '';

  return {
    confirmWithinMs: 5_000,

    findObstacle: async (lab) =>
      (await lab.ps()).some(({ state, processStart }) => state === 'running' && processStart === null) && !lab.hosts
        ? 'this system does not report process start times (no /proc)'
        : null,

    async plan(lab, selector) {
      const chosen = await role.choose(lab, selector);
      const identify = (node: LabNode) => ({ process: getIdentity(node), ...service.getProbe(node) });
      const first = identify(chosen[0]);
      const nodes = chosen.map((node) => ({ name: node.name, detail: identify(node) }));
      const detail = { ...first.process, ...first, nodes, badOption: badOption ?? null, corrupts };
      return { target: nodes.map(({ name }) => name).join(','), detail };
    },

    async apply(lab, plan, selector) {
      const victims = listVictims(plan);
      for (const { name, process } of victims) {
        // A fault that makes every start fail leaves restarts on, to produce a crash loop.
        if (isKill && !recovers && !badOption && corrupts.length === 0) await lab.disableRestarts?.(name);
        if (!isKill && recovers)
          resumeLater(process, selector.pick === 'seeded' ? 3 + (Math.abs(selector.seed) % 8) : 6);
        if (badOption) lab.configure(name, [...lab.options(name), badOption]);
        await editFiles(lab, name, `sed -i '1s/^/${MARK}/'`);
      }
      for (const { name, process } of victims)
        if (signalProcess(process, signal) === 'gone')
          throw new MedicError('MEDIC_CHAOS_TARGET', `${name} exited before it could get ${signal}`);
      if (startsOnce && !lab.hosts) for (const { name } of victims) await startUntilExit(lab, name);
    },

    async measure(lab, plan) {
      const seen = await observeAll(lab, plan);
      const effect = isKill ? { state: 'dead', port: 'refused' } : { state: 'stopped', port: 'silent' };
      const isPresent = seen.every(({ state, port }) => state === effect.state && port === effect.port);
      return { isPresent, description: describe(seen) };
    },

    async observe(lab, plan) {
      const seen = await observeAll(lab, plan);
      let isPresent = seen.some(({ state, port }) => port !== 'answers' || (isKill && state !== 'replaced'));
      for (const { name } of seen) isPresent ||= await cannotStart(lab, name);
      return { isPresent, description: describe(seen) };
    },

    async undo(lab, plan) {
      let wasLeft = false;
      for (const { name } of listVictims(plan)) {
        if (!(await cannotStart(lab, name))) continue;
        wasLeft = true;
        const kept = lab.options(name).filter((option) => option !== badOption);
        if (badOption) lab.configure(name, kept);
        await editFiles(lab, name, `sed -i '1s/^${MARK}//'`);
      }
      for (const { name, process, state } of await observeAll(lab, plan)) {
        if (state === 'dead') await lab.start(name);
        if (state === 'stopped') signalProcess(process, 'SIGCONT');
        wasLeft ||= state === 'dead' || state === 'stopped';
      }
      return wasLeft;
    },
  };
}

const listVictims = ({ target, detail }: FaultPlan<ProcessDetail>) =>
  detail.nodes?.map(({ name, detail: { process } }) => ({ name, process })) ?? [
    { name: target, process: detail.process ?? detail },
  ];

function getIdentity({ name, pid, processStart }: LabNode): ProcessIdentity {
  if (pid !== null && processStart !== null) return { pid, start: processStart };
  throw new MedicError('MEDIC_CHAOS_TARGET', `the lab daemon (labd) reports no process for ${name}`);
}

async function observeNode(lab: NodeLab, name: string, process: ProcessIdentity, service: ServiceAdapter) {
  // In a crash loop, the process may exit between systemd's report and the lookup of its start time.
  const hasNone = ({ state, pid, processStart }: LabNode) =>
    state === 'exited' || pid === null || processStart === null;
  // The lab daemon notices an exit a moment after the kernel. Until then, it would ignore a request to start the node.
  const isCurrent = (report: LabNode) => hasNone(report) || isAlive(getIdentity(report));
  const node = await pollUntil(() => lab.inspect(name), isCurrent, EXIT_POLLING);
  const probe = service.getProbe(node);
  const port = await (service.ping?.(lab, node) ?? probeUrl(probe.probeUrl));
  const state = hasNone(node) ? 'dead' : readState(getIdentity(node), process);
  const what = {
    running: `is still running as pid ${process.pid}`,
    stopped: `(pid ${process.pid}) is stopped`,
    dead: `(pid ${process.pid}) is dead`,
    replaced: `is running as a new process (was pid ${process.pid})`,
  }[state];
  return { name, process, state, port, description: `${name} ${what}; its ${probe.port} ${PORT_TEXTS[port]}` };
}

function readState(now: ProcessIdentity, hit: ProcessIdentity): 'running' | 'stopped' | 'dead' | 'replaced' {
  if (now.pid !== hit.pid || now.start !== hit.start) return 'replaced';
  if (!isAlive(now)) return 'dead';
  return readProcessStatus(now.pid)?.state === 'T' ? 'stopped' : 'running';
}

const probeUrl = (url: string): Promise<keyof typeof PORT_TEXTS> =>
  fetch(url, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }).then(
    ({ ok }) => (ok ? 'answers' : 'silent'),
    ({ cause }: { cause?: NodeJS.ErrnoException }) => (cause?.code === 'ECONNREFUSED' ? 'refused' : 'silent'),
  );

async function startUntilExit(lab: NodeLab, node: string): Promise<void> {
  const hasExited = async () => (await lab.inspect(node)).state === 'exited';
  await pollUntil(hasExited, Boolean, EXIT_POLLING);
  await lab.start(node);
  await pollUntil(hasExited, Boolean, EXIT_POLLING);
}

/**
 * Call this before freezing the process, so that it resumes even if the injector dies. The PID will not be reused within
 * seconds, and a stray SIGCONT is harmless.
 */
function resumeLater({ pid }: ProcessIdentity, seconds: number): void {
  spawn('sh', ['-c', `sleep ${seconds}; kill -CONT ${pid}`], { detached: true, stdio: 'ignore' }).unref();
}
