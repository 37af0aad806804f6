import type { Lab } from '../../lab/labd/client.js';
import { signalProcess } from '../../lab/labd/process-status.js';
import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { Fault, HealResult, Injection, TargetSelector } from '../protocol.js';
import { corruptFiles, hasCorruptFiles, restoreFiles } from './corrupt-files.js';
import {
  buildNodeInjection,
  describeNodeObservation,
  type NodeObservation,
  type NodeProcessDetail,
  observeNode,
  pollNodeUntil,
  restartKilledNode,
  supportsProcesses,
} from './node-process.js';
import { openTikvLab, type TikvFault, type TikvLab } from './own-lab.js';

/**
 * The nodes that were killed, and the invalid option that makes each of them crash at its next start. `badOption` is
 * `null` if no such option was added.
 */
export interface KilledDetail {
  readonly nodes: readonly { readonly name: string; readonly detail: NodeProcessDetail }[];
  readonly badOption: string | null;
  /** Corrupted files, relative to each node's data directory. */
  readonly corrupts?: readonly string[];
}

/** A fault that kills several nodes' processes at once. */
export interface KilledNodesSpec extends Pick<Fault, 'name' | 'describe' | 'targets' | 'rightEnd'> {
  readonly role: NodeReport['role'];
  /**
   * Chooses the nodes to kill.
   *
   * @throws MedicError `MEDIC_CHAOS_TARGET` if the target selector cannot be satisfied.
   */
  choose(lab: TikvLab, selector: TargetSelector): Promise<readonly NodeReport[]>;
  /** Option added to each node's configuration that makes its process exit at start-up. */
  readonly badOption?: string;
  /** Files to corrupt in each node's data directory, so that its process exits at start-up. */
  readonly corrupts?: readonly string[];
  /** Starts each node once after the kill, in a lab that does not restart nodes by itself. */
  readonly restarts?: true;
}

type KillInjection = Injection<KilledDetail>;
const CONFIRM_TIMEOUT_MS = 3_000;

export function killedNodesFault({
  role,
  choose,
  badOption: option,
  corrupts = [],
  restarts,
  ...fault
}: KilledNodesSpec): TikvFault<KilledDetail> {
  const badOption = option ?? null;
  return {
    ...fault,
    supports: (lab) => supportsProcesses(lab, role),

    async inject({ lab, target, record }) {
      const nodes = await choose(lab, target);
      const each = nodes.map((node) => buildNodeInjection(fault.name, node, lab));
      const first = each[0];
      if (!first) throw new MedicError('MEDIC_CHAOS_TARGET', 'no target node was selected');
      const injection: KillInjection = {
        ...first,
        target: nodes.map(({ name }) => name).join(','),
        detail: { nodes: each.map(({ target: name, detail }) => ({ name, detail })), badOption, corrupts },
      };
      record(injection);
      // Disable automatic restarts so that the nodes stay down. A fault that makes every start fail leaves restarts
      // enabled, to produce a crash loop.
      if (badOption === null && corrupts.length === 0)
        await Promise.all(nodes.map(({ name }) => lab.lab.disableRestarts(name)));
      for (const { name } of nodes) addOption(lab.lab, name, badOption);
      for (const { name } of nodes) await corruptFiles(lab.lab, name, corrupts);
      for (const { name, detail } of injection.detail.nodes)
        if (signalProcess(detail.process, 'SIGKILL') === 'gone')
          throw new MedicError('MEDIC_CHAOS_TARGET', `${name} exited before it could be killed`);
      if (restarts && !lab.lab.restartsNodes) for (const { name } of nodes) await startUntilExit(lab.lab, name);
      return injection;
    },

    async confirm(injection) {
      const seen = await Promise.all(
        splitByNode(injection).map((part) => pollNodeUntil(part, isDown, CONFIRM_TIMEOUT_MS)),
      );
      return { confirmed: seen.every(isDown), seen: describeNodes(injection, seen) };
    },

    async checkPresence(injection) {
      const seen = await Promise.all(splitByNode(injection).map(observeNode));
      if (seen.some(({ process }) => process === 'unknown')) return 'unknown';
      const isOver = seen.every(({ process, port }) => process === 'replaced' && port === 'answers');
      const { lab } = await openTikvLab(injection.labDir);
      return isOver && !(await preventsStart(lab, injection)) ? 'gone' : 'present';
    },

    heal,
  };
}

const isDown = ({ process, port }: NodeObservation): boolean => process === 'dead' && port === 'refused';

const splitByNode = ({ detail, ...rest }: KillInjection): readonly Injection<NodeProcessDetail>[] =>
  detail.nodes.map(({ name, detail: part }) => ({ ...rest, target: name, detail: part }));

const describeNodes = (injection: KillInjection, seen: readonly NodeObservation[]): string =>
  splitByNode(injection)
    .map((part, index) => describeNodeObservation(part, seen[index] as NodeObservation))
    .join('; ');

async function heal(injection: KillInjection): Promise<HealResult> {
  const { lab } = await openTikvLab(injection.labDir);
  const wasPrevented = await preventsStart(lab, injection);
  for (const { name } of injection.detail.nodes) dropOption(lab, name, injection.detail.badOption);
  for (const { name } of injection.detail.nodes) await restoreFiles(lab, name, injection.detail.corrupts ?? []);
  const parts: HealResult[] = [];
  for (const part of splitByNode(injection)) parts.push(await restartKilledNode(part));
  const isHealed = wasPrevented || parts.some(({ outcome }) => outcome === 'healed');
  return { outcome: isHealed ? 'healed' : 'nothing-to-do', seen: parts.map(({ seen }) => seen).join('; ') };
}

async function preventsStart(
  lab: Lab,
  { detail: { nodes, badOption, corrupts = [] } }: KillInjection,
): Promise<boolean> {
  if (badOption !== null) return nodes.some(({ name }) => lab.options(name).includes(badOption));
  return (await Promise.all(nodes.map(({ name }) => hasCorruptFiles(lab, name, corrupts)))).includes(true);
}

const EXIT_POLL_OPTIONS = { withinMs: 10_000, everyMs: 50 } as const;

async function startUntilExit(lab: Lab, node: string): Promise<void> {
  const waitForExit = () =>
    pollUntil(
      () => lab.inspect(node),
      ({ state }) => state === 'exited',
      EXIT_POLL_OPTIONS,
    );
  await waitForExit();
  await lab.start(node);
  await waitForExit();
}

function addOption(lab: Lab, node: string, option: string | null): void {
  if (option !== null) lab.configure(node, [...lab.options(node), option]);
}

function dropOption(lab: Lab, node: string, option: string | null): void {
  const options = lab.options(node);
  const left = options.filter((one) => one !== option);
  if (left.length < options.length) lab.configure(node, left);
}
