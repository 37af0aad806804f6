import type { ProfileName } from '../src/domain/profile.js';
import type { LabShape, Likeness } from '../src/subject/onboarding.js';
import type { Subject } from '../src/subject/protocol.js';
import type { KnownType, OpenDeps, OpenSubject } from '../src/subject/type.js';
import type { Decoys, Demand, Lab, LabClients, LabOptions, LaunchedLab } from './lab.js';
import type { Fault, Symptoms } from './protocol.js';

/** One of which Medic makes services itself, to practise on. */
export interface LabSubjectType extends KnownType {
  lab(): Promise<LabType>;
  /** One of them, ready to be cared for, with a client of its own that writes and reads. */
  openLab(dir: string, deps: Pick<OpenDeps, 'profile' | 'now' | 'isAsked'>): Promise<OpenSubject>;
}

/** Services of one kind that Medic makes itself, on this machine, to practise on; and what can be broken in them. */
export interface LabType {
  /** The program that runs a lab until it is ended or the pipe to its parent closes. `script`: below the root, as source. */
  program(options: LabOptions): { readonly script: `${string}.ts`; readonly args: readonly string[] };
  /** Makes a lab. `leash` `pipe` (default): it ends with this process; `none`: it stays until `end`. */
  launch(options: LabOptions & { readonly leash?: 'pipe' | 'none' }): LaunchedLab;
  /** The lab in a folder; it need not run. Throws `MEDIC_LAB_NOT_RUNNING` when none of this kind was ever made there. */
  connect(dir: string): Lab;
  /** Ends the lab of a folder, whoever started it; its data stays. */
  end(dir: string): Promise<'ended' | 'not-running'>;
  describe(dir: string): LabWords;
  /** Fetches programs that its nodes need and that are not here; a lab does so itself, but cannot say so. Absent: they need none. */
  fetch?(tell: (what: string) => void): Promise<void>;
  /** The first is that of a demo where nothing else is said. */
  readonly faults: readonly Fault[];
  readonly symptoms: Symptoms;
  /** By where the lab is. */
  readonly decoys: Readonly<Record<'local' | 'machines', Decoys>>;
  /** Names that a fault can be aimed at in a new lab of this shape. */
  targetsOf(fault: Fault, shape: LabShape): readonly string[];
  /** What the service is, apart from what moves by itself: equal before a fault and after its healing, nothing else was changed. */
  snapshot(dir: string): Promise<string>;
  /** Lets its applications use it; they end with this process. */
  clients(dir: string, demand: Demand): Promise<LabClients>;
  /** Gives a healthy one the settings of a service of a user. Absent: it has none. */
  adopt?(dir: string, settings: Likeness['settings']): Promise<void>;
  /** Nothing is being moved: what still is would be taken for the work of the next fault. */
  isAtRest(dir: string): Promise<boolean>;
  /** The same services, each node on a machine of its own. Absent: there is no such lab. */
  machines?(): Promise<MachinesType>;
}

/** Labs of machines, which Medic cares for as for hosts of a user: by ssh, and by what its medic.yaml says. */
export interface MachinesType {
  /**
   * Starts a new cluster; it need not be healthy when this returns.
   *
   * @throws MedicError `MEDIC_USAGE` for a program that cannot run, `MEDIC_LAB_NO_MACHINES`, `MEDIC_LAB_RUNNING`, `MEDIC_LAB_FAILED`
   */
  launch(options: MachinesOptions): Promise<LaunchedMachines>;
  /** Throws `MEDIC_USAGE` where no lab could run with these. */
  checkPrograms(programs: MachinesOptions['programs']): void;
  /** Ends the machines of a folder, whoever started them. */
  end(dir: string, how?: { readonly atOnce: boolean }): Promise<'ended' | 'not-running'>;
  /** What is known about the service, with the invariants that each sample of such a cluster tells. */
  knowledge(): Subject<unknown>;
}

export interface MachinesOptions {
  readonly dir: string;
  readonly stores: number;
  /** Of its clients; absent: as usual. */
  readonly requestsPerSecond?: number;
  /** What else of it is not to be as usual. */
  readonly shape?: LabShape;
  readonly profile: ProfileName;
  /** Files of real programs to run instead of the stand-ins, by their name: `pd-server`. */
  readonly programs: Readonly<Record<string, string | undefined>>;
  /** Of the real programs, where none is named. Absent: the newest that are here. */
  readonly versions?: Likeness['versions'];
  /** `pipe`: the machines end with this process. `none`: they stay until `end`. */
  readonly leash: 'pipe' | 'none';
  /** Hears of what takes long. */
  readonly tell: (what: string) => void;
}

export interface LaunchedMachines {
  readonly lab: Lab;
  /** That of the programs: real ones keep real times. */
  readonly profile: ProfileName;
  /** `PD real, TiKV stand-in` */
  readonly programs: string;
  /** The medic.yaml that describes the cluster. */
  readonly configFile: string;
  /** A command that opens a shell on one of the machines. */
  readonly login: string;
}

export interface LabWords {
  /** `3 PD`, `4 stores` */
  readonly parts: readonly string[];
  /** How real it is: `stand-in`, or the name of a real program. */
  readonly kind: string;
  /** Where clients begin: `PD http://127.0.0.1:1234`. */
  readonly entrance: string;
  /** The host on which all its nodes run, as shell calls name it. */
  readonly host: string;
}
