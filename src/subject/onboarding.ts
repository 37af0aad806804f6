import type { ErrorCode } from '../domain/errors.js';
import type { Finding } from '../domain/finding.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { HostSettings, SubjectSettings } from './settings.js';

/**
 * How a service that Medic did not make is made known to it, by `medic observe` and `medic init`, and what `medic doctor`
 * says of it. `Settings`: what medic.yaml says of one subject of this type.
 */
export interface Onboarding<Settings extends SubjectSettings> {
  /** Of the error when there is nobody to meet. */
  readonly unreadable: ErrorCode;
  /** Its own keys, from what the command line says; they are checked as if they stood in medic.yaml. Secrets are named, not read. */
  fromCommandLine(flags: EntranceFlags, env: MeetDeps['env']): Record<string, unknown>;
  /** One look at who is there, in words: `cluster 7, v8.5.0, 3 PD members, 4 stores`. Throws `MEDIC_SECRET_MISSING`. */
  meet(settings: Settings, deps: MeetDeps): Promise<Reading<string>>;
  /** What a first medic.yaml says of it. */
  sketch(flags: EntranceFlags, deps: MeetDeps): Promise<Sketch>;
  /** Reads what it is reached with, certificates and tokens, and connects to nothing. Throws what is wrong with one. */
  credentials(settings: Settings, deps: MeetDeps): Promise<void>;
  /** What a lab has to be to be like it; throws `unreadable`. Absent: there is no such lab. */
  likeness?(settings: Settings, deps: MeetDeps): Promise<Likeness>;
  /** Whether it can be read and what is wrong with it; the hosts are looked at by whoever asks. */
  examine(settings: Settings, deps: MeetDeps): Promise<readonly Finding[]>;
}

/** A flag from which `observe` or `init` can begin. */
export interface Entrance {
  /** `pd`, for `--pd` */
  readonly flag: string;
  /** `urls`, for `--pd <urls>` */
  readonly value: string;
  readonly what: string;
  /** `init`: it describes a service that need not run. */
  readonly of: 'observe and init' | 'init';
}

/** The entrance that was given, and the flags for TLS that all have; files are absolute paths. */
export interface EntranceFlags {
  readonly entrance: string;
  readonly value: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly serverName?: string;
}

export interface MeetDeps {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Epoch ms. */
  readonly now: () => number;
}

export interface Sketch {
  /** What whoever deployed it calls it. */
  readonly name?: string;
  /** For the first line of the file: `the PD of cluster 7`. */
  readonly from: string;
  /** Its own keys with their comments, as lines of YAML that begin at the margin. */
  readonly lines: readonly string[];
  readonly hosts: readonly HostSketch[];
  /** What was found, for the screen: `3 PD endpoints`. */
  readonly words: string;
}

/** A host of medic.yaml before it has a name and a way to it. */
export type HostSketch = Pick<HostSettings, 'address' | 'services' | 'ssh' | 'systemd'>;

/** Sizes by their name, like `{ stores: 4 }`; what is not given is as usual. */
export type LabShape = Readonly<Record<string, number>>;

/** What a service of a user is like, as far as a lab can be. */
export interface Likeness {
  readonly shape: LabShape;
  /** Of its programs, each once: `{ pd: ['v7.5.1'] }` */
  readonly versions: Readonly<Record<string, readonly string[]>>;
  readonly settings: Readonly<Record<string, string | number>>;
}
