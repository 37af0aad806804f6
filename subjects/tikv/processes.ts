import type { Target } from '../../src/domain/ids.js';
import { createContainerManager } from '../shared/processes/containers.js';
import { LABCTL } from '../shared/processes/labctl.js';
import {
  buildPlaceholderCommands,
  combineManagers,
  type ProcessCommands,
  type ProcessManager,
  type Service,
} from '../shared/processes/manager.js';
import { createSystemdManager } from '../shared/processes/systemd.js';
import { getProcessStatus } from './state/lookup.js';
import { findHostWithFullVolume } from './state/volumes.js';
import type { TikvState } from './state.js';

/** What to type on the host of a node, or what one would type there if it could be reached. */
export const getProcessCommands = (state: TikvState, node: Target): ProcessCommands =>
  getProcessManager(state).commands(node) ?? buildPlaceholderCommands(node);

/** What runs the nodes of this picture. */
export function getProcessManager(state: TikvState): ProcessManager {
  const { units } = state;
  return units ? createServicesManager(() => units.map((unit) => withLogFile(state, unit))) : LABCTL;
}

/** What runs the nodes of a cluster that Medic did not make. */
export const createServicesManager = (services: () => readonly Service[]): ProcessManager =>
  combineManagers([
    createSystemdManager({
      services: () => services().filter(({ engine }) => !engine),
      programsOf: listPrograms,
      logFileOf: resolveLogFile,
    }),
    createContainerManager({ services: () => services().filter(({ engine }) => engine), programs: PROGRAMS }),
  ]);

export const PROGRAMS = ['tikv-server', 'pd-server'] as const;
/** Its later versions give their process the second name. */
const TIFLASH_PROGRAMS = ['tiflash', 'TiFlashMain'] as const;

/** TiFlash is looked for only where there is one: archived tickets hold answers to the very bytes of the question. */
const listPrograms = (units: readonly Service[]): readonly string[] =>
  units.some(({ name }) => name.startsWith('tiflash')) ? [...PROGRAMS, ...TIFLASH_PROGRAMS] : PROGRAMS;

function withLogFile(state: TikvState, unit: Service): Service {
  const witness = getProcessStatus(state, unit.node);
  const logFile = witness.known ? witness.value.logFile : undefined;
  return logFile ? { ...unit, logFile } : unit;
}

/** As its command line says; else as TiUP lays out a deployment: what starts it in `scripts`, what it writes in `log`. */
function resolveLogFile({ command, folder }: { readonly command: string; readonly folder: string }): string | null {
  const [, named] = /\s--?log-file[= ]["']?([^\s"']+)/.exec(command) ?? [];
  if (named) return named.startsWith('/') ? named : `${folder}/${named}`;
  const [, deployment, program] = /(\/[^\s"']+)\/scripts\/run_(tikv|pd|tiflash)\.sh/.exec(command) ?? [];
  return deployment ? `${deployment}/log/${program}.log` : null;
}

/** What a playbook may be told of a node: where it runs and as what, where it serves, and the volume that its data fills. */
export function getPlaybookParameters(state: TikvState, target: Target): Readonly<Record<string, string>> {
  const { pd, stores, leadership } = state.vitals;
  const isNode = [...pd, ...stores].some(({ name }) => name === target);
  // What is about the cluster is told to the leader of PD.
  const node = isNode ? target : (leadership.known && leadership.value.leader) || target;
  const unit = state.units?.find((one) => one.node === node);
  const address = getNodeAddress(state, node);
  const volume = findHostWithFullVolume(state, node)?.volume.mount;
  return { ...(unit && { host: unit.host, unit: unit.name }), ...(address && { address }), ...(volume && { volume }) };
}

function getNodeAddress({ vitals: { pd, stores } }: TikvState, node: Target): string | undefined {
  const member = pd.find(({ name }) => name === node);
  if (member) return new URL(member.clientUrl).host;
  const told = stores.find(({ name }) => name === node)?.pd;
  return told?.known ? told.value?.address : undefined;
}
