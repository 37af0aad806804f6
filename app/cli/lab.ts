import { existsSync } from 'node:fs';
import type { LabNode } from '../../chaos/lab.js';
import { connectToLab, getLabType, LAB_TYPES } from '../../chaos/labs.js';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { getHomeLockHolder } from '../instance/process/instance.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { machinesDir, resolveLabDir, standaloneLabDir } from './lab-dir.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

const HEALTH_TIMEOUT_MS = 45_000;

/** Implements `medic lab up`. Starts a standalone lab that runs until `lab down`. */
export async function labUp(
  options: { readonly home: string; readonly type: string; readonly stores: number; readonly profile: ProfileName },
  screen: Screen,
): Promise<number> {
  const dir = standaloneLabDir(options.home);
  const kind = await getLabType(options.type).lab();
  await kind.downloadPrograms?.(screen.err);
  const launched = kind.launch({
    dir,
    profile: options.profile,
    shape: { stores: options.stores },
    parentLink: 'none',
  });
  const lab = await launched.ready;
  const health = await lab.waitHealthy({ deadlineMs: HEALTH_TIMEOUT_MS, leaders: 'anywhere' });
  if (!health.healthy) {
    screen.err(`the lab is running but not healthy yet: ${health.missing.join('; ')}`);
    return EXIT.findings;
  }
  const { parts, kind: how, endpoints } = kind.describe(dir);
  screen.out(`lab up: ${parts.join(', ')} (${how}), healthy after ${(health.tookMs / 1000).toFixed(1)} s`);
  screen.out(endpoints);
  return EXIT.ok;
}

export interface LabDownOptions {
  readonly home: string;
  /** Stops the lab even if a running Medic instance is monitoring it. */
  readonly force?: boolean;
}

/** Keeps the lab's data. Throws `MEDIC_LAB_IN_USE` if a running instance uses the lab, unless forced. */
export async function labDown({ home, force }: LabDownOptions, screen: Screen): Promise<number> {
  const dir = standaloneLabDir(home);
  const holder = getHomeLockHolder(home);
  if (holder && !force && resolveLabDir(home) === dir)
    throw new MedicError(
      'MEDIC_LAB_IN_USE',
      `Medic in ${home} (pid ${holder.pid}) is using this lab; stopping the lab would trigger tickets and repairs`,
    );
  const outcomes = await Promise.all(LAB_TYPES.map(async (type) => (await type.lab()).stop(dir)));
  const hasStopped = outcomes.includes('ended');
  if (await areMachinesRunning(home)) {
    screen.out(hasStopped ? 'the local lab is down' : 'no local lab was running');
    screen.out(
      `a lab that was started with --machines is still running; stop it with: ${formatCliCommand('lab down --machines', home)}`,
    );
  } else screen.out(hasStopped ? 'lab down' : 'no lab was running');
  return EXIT.ok;
}

async function areMachinesRunning(home: string): Promise<boolean> {
  const dir = machinesDir(home);
  if (!existsSync(dir)) return false;
  for (const type of LAB_TYPES) if ((await (await type.lab()).machines?.())?.isRunning(dir)) return true;
  return false;
}

export async function labStatus(
  options: { readonly home: string; readonly json?: boolean; readonly machines?: boolean },
  screen: Screen,
): Promise<number> {
  const nodes = await (await connectToLab((options.machines ? machinesDir : resolveLabDir)(options.home))).ps();
  if (options.json) printJson(screen, 'nodes', nodes);
  else printTable(screen, nodeTable(nodes));
  return nodes.every((node) => node.state === 'running') ? EXIT.ok : EXIT.findings;
}

const nodeTable = (nodes: readonly LabNode[]) => ({
  heads: ['NODE', 'ROLE', 'STATE', 'PID', 'STARTS', 'ADDRESS'],
  rows: nodes.map((n) => [n.name, n.role, formatNodeState(n), String(n.pid ?? '-'), String(n.starts), n.address]),
});

/** Formats a node's state, such as `running` or `exited with code 137, died`. */
function formatNodeState({ state, exitCode, stoppedByRequest }: LabNode): string {
  return state === 'exited'
    ? `exited with code ${exitCode}, ${stoppedByRequest ? 'stopped by request' : 'died'}`
    : state;
}
