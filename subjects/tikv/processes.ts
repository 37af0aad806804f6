import type { Target } from '../../src/domain/ids.js';
import { findFullVolume } from '../shared/host-diagnostics/state.js';
import { getHostState } from '../shared/host-diagnostics/view.js';
import { createHostManager } from '../shared/processes/host-manager.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { getCommands, type ProcessCommands, type ProcessManager, type Service } from '../shared/processes/manager.js';
import { findPdMember, findPdStore, getProcessStatus } from './state/lookup.js';
import type { TikvState } from './state.js';

export const getProcessCommands = (state: TikvState, node: Target): ProcessCommands =>
  getCommands(getProcessManager(state), node);

export function getProcessManager(state: TikvState): ProcessManager {
  const { units } = state;
  return units ? createServicesManager(() => units.map((unit) => withLogFile(state, unit))) : LABCTL;
}

/** Creates the process manager for a real cluster. Lab clusters use `labctl` instead. */
export const createServicesManager = (services: () => readonly Service[]): ProcessManager =>
  createHostManager(services, PROGRAMS, { getPrograms: listPrograms, logFileOf: resolveLogFile, omitsAliases: true });

export const PROGRAMS = ['tikv-server', 'pd-server'] as const;
/** TiFlash process names. Newer TiFlash versions use `TiFlashMain`. */
const TIFLASH_PROGRAMS = ['tiflash', 'TiFlashMain'] as const;

/**
 * Lists the process names to look for with `ps`. TiFlash is included only if the cluster has it. Adding it for every
 * cluster would change the command text, which is the key for looking up responses in archived tickets.
 */
const listPrograms = (units: readonly Service[]): readonly string[] =>
  units.some(({ name }) => name.startsWith('tiflash')) ? [...PROGRAMS, ...TIFLASH_PROGRAMS] : PROGRAMS;

function withLogFile(state: TikvState, unit: Service): Service {
  const processStatus = getProcessStatus(state, unit.node);
  const logFile = processStatus.known ? processStatus.value.logFile : undefined;
  return logFile ? { ...unit, logFile } : unit;
}

/** If the command line names no log file, assumes TiUP's layout: scripts in `scripts` and logs in `log`. */
function resolveLogFile({ command, folder }: { readonly command: string; readonly folder: string }): string | null {
  const [, named] = /\s--?log-file[= ]["']?([^\s"']+)/.exec(command) ?? [];
  if (named) return named.startsWith('/') ? named : `${folder}/${named}`;
  const [, deployment, program] = /(\/[^\s"']+)\/scripts\/run_(tikv|pd|tiflash)\.sh/.exec(command) ?? [];
  return deployment ? `${deployment}/log/${program}.log` : null;
}

/** By default, PD stops placing regions on a store whose disk has less free space than this. */
export const MIN_FREE_VOLUME_RATIO = 0.2;

/** A cluster-wide target gets the PD leader's parameters. An unknown node gets none. */
export function getPlaybookParameters(state: TikvState, target: Target): Readonly<Record<string, string>> {
  const { pd, stores, leadership } = state.health;
  const isNode = [...pd, ...stores].some(({ name }) => name === target);
  const isClusterWide = !isNode && /^(cluster|pd|region-\d+)$/.test(target);
  const node = (isClusterWide && leadership.known && leadership.value.leader) || target;
  const unit = state.units?.find((one) => one.node === node);
  const address = getNodeAddress(state, node);
  const volume = findFullVolume(getHostState(state, node), MIN_FREE_VOLUME_RATIO)?.mount;
  return { ...(unit && { host: unit.host, unit: unit.name }), ...(address && { address }), ...(volume && { volume }) };
}

function getNodeAddress(state: TikvState, node: Target): string | undefined {
  const member = findPdMember(state, node);
  return member ? new URL(member.clientUrl).host : findPdStore(state, node)?.address;
}
