import type { ErrorCode } from '../domain/errors.js';
import type { Finding } from '../domain/finding.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { Host } from '../host/host.js';
import type { HostSettings } from '../host/settings.js';
import type { Env } from '../util/env.js';
import type { SubjectSettings } from './settings.js';

/**
 * The support that a type of service provides for `medic server observe`, `medic init` and `medic doctor`. `Settings` is the
 * medic.yaml entry for one service of this type.
 */
export interface Onboarding<Settings extends SubjectSettings> {
  /** Error code used when the service cannot be reached. */
  readonly unreadable: ErrorCode;
  /**
   * Converts command-line flags, such as `--pd`, to settings for this type of service. The settings are validated as if
   * they came from medic.yaml. They say where to find each secret, but no secret is read.
   */
  fromCommandLine(flags: DiscoveryFlags, env: DiscoveryDeps['env']): Record<string, unknown>;
  /**
   * Queries the service once and describes it, for example `cluster 7, v8.5.0, 3 PD members, 4 stores`.
   *
   * @throws `MEDIC_SECRET_MISSING` if a secret is missing.
   */
  probe(settings: Settings, deps: DiscoveryDeps): Promise<Reading<string>>;
  /** Drafts the service's entry for an initial medic.yaml. */
  draftConfig(flags: DiscoveryFlags, deps: DiscoveryDeps): Promise<SubjectDraft>;
  /**
   * Reads the service's certificates and tokens without connecting to anything. Throws if one of them has a problem.
   */
  checkCredentials(settings: Settings, deps: DiscoveryDeps): Promise<void>;
  /**
   * Reads the service's size and versions, so that a lab can be built to resemble it. Throws an error with the code in
   * `unreadable` if the service cannot be read. Omitted if this type has no such lab.
   */
  readClusterSpec?(settings: Settings, deps: DiscoveryDeps): Promise<ClusterSpec>;
  /**
   * Returns the hosts, each with the units or containers to check on it. Needed only if this service type does not list
   * them in `hosts[].services`.
   */
  listHosts?(settings: Settings): readonly HostSettings[];
  /** Checks whether the service can be read and reports its problems. The caller checks the hosts. */
  diagnose(settings: Settings, deps: DiscoveryDeps): Promise<readonly Finding[]>;
  /** Checks that the hosts meet this service type's requirements, other than access to their service managers. */
  examineHosts?(settings: Settings, hosts: ReadonlyMap<string, Host>): Promise<readonly Finding[]>;
}

/** A flag that tells `medic server observe` or `medic init` where to find the service. */
export interface DiscoveryOption {
  /** The flag name, such as `pd` for `--pd`. */
  readonly flag: string;
  /** The value placeholder, such as `urls` for `--pd <urls>`. */
  readonly value: string;
  readonly what: string;
  /**
   * The commands that accept the flag. The value `init` is for a flag that describes the service without requiring it
   * to be running.
   */
  readonly of: 'observe and init' | 'init';
}

/**
 * The flag that says where to find the service, with its value and the TLS flags common to all service types. File
 * paths are absolute.
 */
export interface DiscoveryFlags {
  readonly flag: string;
  readonly value: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly serverName?: string;
}

export interface DiscoveryDeps {
  readonly env: Env;
  /** Returns milliseconds since the epoch. */
  readonly now: () => number;
}

export interface SubjectDraft {
  /** The name that the service was deployed under. */
  readonly name?: string;
  /**
   * Where the service's details were discovered, such as `the PD of cluster 7`. This is written on the first line of
   * the generated medic.yaml.
   */
  readonly from: string;
  /** The medic.yaml settings that are specific to this type of service, as unindented YAML lines with comments. */
  readonly lines: readonly string[];
  readonly hosts: readonly HostDraft[];
  /** Summary of the findings to show the user, such as `3 PD endpoints`. */
  readonly summary: string;
  /** The plain services that are deployed with this one. */
  readonly companions?: readonly CompanionDraft[];
  /** The monitoring that is deployed with it. */
  readonly tools?: Readonly<Partial<Record<'prometheus' | 'alertmanager', { readonly url: string }>>>;
  /** What the user should know, such as what was left out. */
  readonly notes?: readonly string[];
}

export interface CompanionDraft extends Pick<SubjectDraft, 'from' | 'lines' | 'hosts' | 'summary'> {
  readonly name: string;
  /** The companion that it depends on. By default, it depends on the main service. */
  readonly behind?: string;
}

/** A host entry for medic.yaml. By default, it is named after its address and has no transport. */
export type HostDraft = Pick<HostSettings, 'address'> & Partial<HostSettings>;

/**
 * The size of a lab cluster, as a count for each kind of component, such as `{ stores: 4 }`. Omitted counts use their
 * defaults.
 */
export type LabShape = Readonly<Record<string, number>>;

/** The spec of a user's cluster, limited to what a lab can reproduce. */
export interface ClusterSpec {
  readonly shape: LabShape;
  /** The distinct versions of each program, such as `{ pd: ['v7.5.1'] }`. */
  readonly versions: Readonly<Record<string, readonly string[]>>;
  readonly settings: Readonly<Record<string, string | number>>;
}
