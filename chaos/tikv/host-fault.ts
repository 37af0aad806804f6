import { randomUUID } from 'node:crypto';
import type { Lab, LabHosts } from '../../lab/labd/client.js';
import { type ProcessIdentity, signalProcess } from '../../lab/labd/process-status.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { Fault, HealResult, Injection, TargetSelector } from '../protocol.js';
import { openTikvLab, type TikvFault, type TikvLab } from './own-lab.js';

/** JSON-serialisable scripts that apply, check and later undo a fault on a node's host. */
export interface HostFaultScripts {
  readonly node: string;
  /**
   * Where the scripts run. With `beneath`, they run on the machine that runs the whole lab, so the node's host shows no
   * trace of them. If omitted, they run on the node's host.
   */
  readonly from?: 'beneath';
  readonly harm: string;
  /** Script that undoes the fault. Safe to run if the fault is already gone. */
  readonly undo: string;
  /** Script that prints output while any part of the fault remains. */
  readonly look: string;
}

export interface HostDetail extends HostFaultScripts {
  /** Nodes between which the effect is measured. */
  readonly pair: readonly [string, string];
  /** Background process that undoes the fault after a timeout, in case it is never healed. */
  readonly end: ProcessIdentity;
}

/** Result of measuring a fault's effect between two nodes. */
export interface Measurement {
  readonly isPresent: boolean;
  readonly description: string;
}

/** A fault on one node's host, such as a firewall rule, qdisc, file or setting. */
export interface HostFaultSpec extends Pick<Fault, 'name' | 'describe' | 'targets' | 'rightEnd' | 'wantsOnMachines'> {
  /**
   * Returns the reason why this machine does not support the fault, or `null` if it does. If omitted, all machines
   * support it.
   */
  getUnsupportedReason?(): string | null;
  plan(lab: TikvLab, selector: TargetSelector): Promise<HostFaultScripts & { readonly pair: HostDetail['pair'] }>;
  /** Checks for the fault's effect by measuring between the pair of nodes. */
  measure(lab: Lab, detail: HostDetail): Promise<Measurement>;
}

/** The result of `supports` for a lab whose nodes are plain processes without their own hosts. */
export const UNSUPPORTED_WITHOUT_HOSTS = {
  supported: false,
  reason: 'each node needs its own host; start the lab with `--machines`',
} as const;

const CONFIRM_POLL_OPTIONS = { withinMs: 10_000, everyMs: 200 } as const;
/** Maximum lifetime of a fault, after which it is undone even if the injector has died. */
const MAX_FAULT_SECONDS = 540;

export function hostFault(fault: HostFaultSpec): TikvFault<HostDetail> {
  const { name, describe, targets, rightEnd, wantsOnMachines } = fault;
  return {
    name,
    describe,
    targets,
    rightEnd,
    wantsOnMachines,
    async supports({ lab }) {
      if (!lab.hosts) return UNSUPPORTED_WITHOUT_HOSTS;
      const reason = fault.getUnsupportedReason?.() ?? null;
      return reason === null ? { supported: true } : { supported: false, reason };
    },

    async inject({ lab, target, record }) {
      const planned = await fault.plan(lab, target);
      const end = requireHosts(lab.lab).runLater(getScriptHost(planned), planned.undo, MAX_FAULT_SECONDS);
      const injection: Injection<HostDetail> = {
        id: `${name}-${randomUUID().slice(0, 8)}`,
        fault: name,
        target: planned.node,
        labId: lab.labId,
        labDir: lab.lab.dir,
        at: new Date().toISOString(),
        detail: { ...planned, end },
      };
      record(injection);
      await requireHosts(lab.lab).run(getScriptHost(planned), planned.harm);
      return injection;
    },

    async confirm({ labDir, detail }) {
      const { lab } = await openTikvLab(labDir);
      const seen = await pollUntil(
        () => fault.measure(lab, detail),
        ({ isPresent }) => isPresent,
        CONFIRM_POLL_OPTIONS,
      );
      return { confirmed: seen.isPresent, seen: seen.description };
    },

    async checkPresence(injection) {
      const lab = await openInjectedLab(injection);
      if (!lab) return 'unknown';
      return (await isStillApplied(lab, injection.detail)) ? 'present' : 'gone';
    },

    async heal(injection): Promise<HealResult> {
      const { detail } = injection;
      const lab = await openInjectedLab(injection);
      if (!lab)
        throw new MedicError(
          'MEDIC_CHAOS_TARGET',
          'cannot remove the fault: the lab where it was injected is not running',
        );
      signalProcess(detail.end, 'SIGTERM');
      const wasLeft = await isStillApplied(lab, detail);
      await requireHosts(lab).run(getScriptHost(detail), detail.undo);
      return wasLeft
        ? { outcome: 'healed', seen: `${detail.node} is restored` }
        : { outcome: 'nothing-to-do', seen: `the fault is already gone from ${detail.node}` };
    },
  };
}

const isStillApplied = async (lab: Lab, scripts: HostFaultScripts): Promise<boolean> =>
  (await requireHosts(lab).run(getScriptHost(scripts), scripts.look)).trim() !== '';

const getScriptHost = ({ node, from }: HostFaultScripts): string | null => (from === 'beneath' ? null : node);

async function openInjectedLab({ labDir, labId }: Injection): Promise<Lab | null> {
  const own = await openTikvLab(labDir).catch(() => null);
  return own?.labId === labId ? own.lab : null;
}

/** Runs a script on a node's host and returns its output. */
export async function runOnHost(lab: Lab, node: string, script: string): Promise<string> {
  return requireHosts(lab).run(node, script);
}

function requireHosts({ hosts }: Lab): LabHosts {
  if (hosts) return hosts;
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    'the nodes in this lab do not have their own hosts; start the lab with `--machines`',
  );
}
