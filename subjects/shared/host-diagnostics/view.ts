import type { Call, ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { FailureMode, ModeCandidate } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import type { NodeView } from '../node-view.js';
import type { Service } from '../processes/manager.js';
import type { HostState } from './state.js';

export interface HostsState {
  /** The systemd units or containers that run the nodes, on hosts that Medic can access. Omitted for a lab. */
  readonly units?: readonly Service[];
  /** What an inspection found on each host, by host name. Hosts are inspected only for tickets. */
  readonly hosts?: Readonly<Record<string, Reading<HostState>>>;
}

/** What a service adds to the shared host failure modes. */
export interface HostView<P> extends NodeView<P> {
  /** Programs whose `--data-dir` argument names a data directory, as `ps` calls them. */
  readonly programs?: readonly string[];
  readonly network: Suspicion & {
    /** How long the service takes to notice a silent node. The default is 20 seconds. */
    getTimeoutMs?(state: P): number;
  };
  readonly disk: Suspicion & {
    readonly advice?: string;
    /** The share of a data volume that must be free. The default is 1%. */
    readonly minFreeRatio?: number;
    /** Set if `isStrayFile` recognises all of the service's data files, wherever they are. */
    readonly rulesOutData?: true;
    /** Set if the service reports its free space itself, which works without access to the host. */
    readonly reported?: {
      listQueries(state: P, node: Target): readonly Call[];
      hasSpace(state: P, node: Target): CheckVerdict;
    };
  };
}

interface Suspicion {
  /** The symptoms that this kind of fault can be behind. */
  readonly explains: readonly string[];
  /** The service's causes that look the same from outside the host. A fault that is found on the host outranks them. */
  readonly lookalikes?: readonly string[];
}

/** A way in which a host's network can fail any service. */
export interface NetworkMode extends Pick<FailureMode<HostsState>, 'id' | 'title' | 'advice' | 'actions'> {
  diagnose<P extends HostsState>(view: HostView<P>, state: P, suspect: Suspect): ModeCandidate<P>;
  isGone(state: HostsState, node: Target): CheckVerdict;
}

/** Where to look for the cause of a node's network trouble. */
export interface Suspect {
  readonly victim: Target;
  /** A node on the suspected host, which may be the victim itself. */
  readonly node: Target;
  /** Shows the host's firewall, queues and links. */
  readonly hostQuery: ShellCall;
}

export const getTimeoutMs = <P>({ network }: HostView<P>, state: P): number => network.getTimeoutMs?.(state) ?? 20_000;

export const getMinFreeRatio = <P>({ disk }: HostView<P>): number => disk.minFreeRatio ?? 0.01;

export const findUnit = ({ units }: HostsState, node: Target): Service | undefined =>
  units?.find((unit) => unit.node === node);

export function getHostState(state: HostsState, node: Target): HostState | null {
  const unit = findUnit(state, node);
  const reading = unit && state.hosts?.[unit.host];
  return reading?.known ? reading.value : null;
}

export const listOnePerHost = (units: readonly Service[] = []): readonly Service[] => [
  ...new Map(units.map((unit) => [unit.host, unit])).values(),
];
