import type * as z from 'zod';
import type { Patch } from '../domain/approval/patch.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { ProfileName, WatchTimings } from '../domain/profile.js';
import type { Host } from '../host/host.js';
import type { DiscoveryOption, Onboarding } from './onboarding.js';
import type { CheckVerdict, Subject, SubjectObserver } from './protocol.js';
import type { SourceSettings, SubjectSettings } from './settings.js';

/**
 * A kind of service that Medic knows. The core knows a service only by this, from `subjects/registry.ts`; a new one needs its own folder and
 * a line there.
 *
 * Members that are functions load their code when they are called, so that `./medic --help` waits for none of it.
 */
export interface KnownType {
  /** `tikv`: the `type` of medic.yaml, and the name of a subject that was given none. */
  readonly name: string;
  /** `TiKV`: as people write it. */
  readonly title: string;
  readonly watch: Readonly<Record<ProfileName, WatchTimings>>;
  /** What is known about this service wherever it runs, as it is in a lab. */
  knowledge(): Promise<Subject<unknown>>;
  /** A subject of which one picture is left, for a what-if. `picture`: as its eyes returned it. */
  openRecorded(state: unknown): Promise<OpenSubject>;
}

/** One that others run, too: what stands behind `type: tikv` in medic.yaml. */
export interface SubjectType<Settings extends SubjectSettings = SubjectSettings> extends KnownType {
  /** Its own keys of a subject in medic.yaml, beside those that all types have. */
  settings?(): Promise<z.ZodRawShape>;
  /** What `observe` and `init` can begin from, one of them at a time: `--pd URLS`, `--tiup FILE`. */
  readonly entrances?: readonly DiscoveryOption[];
  onboarding?(): Promise<Onboarding<Settings>>;
  /** A service that Medic did not make, ready to be cared for. Never throws for one that is silent. */
  open(settings: Settings, deps: OpenDeps): Promise<OpenSubject>;
  /** By what commands about it are classified, as far as that is known without asking anybody. */
  rules(settings: Settings, memory: SubjectStateStore): Promise<SubjectRules>;
}

/** `endpoints`: see `OpenSubject`. */
export interface SubjectRules extends Pick<Subject<unknown>, 'commandClassifiers' | 'httpClassifiers'> {
  readonly endpoints: Readonly<Record<string, string>>;
}

export interface OpenDeps {
  readonly profile: ProfileName;
  /** Those of its hosts that medic.yaml gives a way to, by name. */
  readonly hosts: ReadonlyMap<string, Host>;
  /** Secrets are named in the settings and read from here or from files. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Kept from one start to the next. */
  readonly memory: SubjectStateStore;
  readonly warn: (why: string) => void;
  /** Epoch ms. */
  readonly now: () => number;
  /** Subjects that this process watches. Absent: this one alone. */
  readonly watched?: number;
  /** Somebody asks how it is now, and nobody has watched it here: what is high counts as risen. */
  readonly isAsked?: true;
}

/** One JSON value that a subject may keep. */
export interface SubjectStateStore {
  /** `null`: nothing is kept, or it cannot be read. */
  read(): Promise<unknown>;
  write(value: unknown): Promise<void>;
}

/** One subject and the ways to it. */
export interface OpenSubject<P = unknown> {
  readonly subject: Subject<P>;
  /** `close` ends everything that was opened. */
  readonly observer: SubjectObserver<P>;
  /** Hosts by the name that shell calls use. */
  readonly hosts: ReadonlyMap<string, Host>;
  /** Why a host that is not among `hosts` cannot be asked, in words; absent: there is no such host. */
  readonly hostless?: string;
  /** `host:port` to API name, as known now: how HTTP sent by a command line is recognised. */
  endpoints(): Readonly<Record<string, string>>;
  /** Where a person sees the answer to a query; absent or `null`: nowhere. */
  seenAt?(call: Call): string | null;
  /** Where its code is, of a lab; that of a subject of medic.yaml stands there. */
  readonly source?: SourceSettings;
  /** Changes of its source; absent: that is not in reach. */
  readonly patches?: PatchVerifier;
  /** The node that others know by an address; `null`: none, or several could be meant. */
  nodeAt?(address: string): Target | null;
  /**
   * What an alert of somebody else is about, where the node that it names only counted what it tells of. Absent: always that
   * node.
   */
  aboutOf?(alert: Violation): Target | null;
}

/** Tries changes of a service's source, and sees whether people made them. */
export interface PatchVerifier {
  /** Applies it to a copy and has it tested there. */
  try(patch: Patch, signal?: AbortSignal): Promise<PatchTrial>;
  /** Whether something newer runs than what it was made for. */
  isDeployed(state: unknown, patch: Patch): CheckVerdict;
}

export type PatchTrial =
  /** `says`: how it was tested, in one line. */
  { readonly isGood: true; readonly says: string } | { readonly isGood: false; readonly fault: string };
