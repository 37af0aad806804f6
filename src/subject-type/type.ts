import type * as z from 'zod';
import type { CheckSupport, SourceProtocol } from '../checks/definition.js';
import type { ProfileName, WatchTimings } from '../domain/profile.js';
import type { ServiceDefinition } from '../subject/definition.js';
import type { DiscoveryOption, Onboarding } from '../subject/onboarding.js';
import type { SettingsProblem, SubjectSettings } from '../subject/settings.js';
import type { OpenDeps, OpenSubject, SubjectStateStore } from '../subject/type.js';

/**
 * A kind of service that Medic supports. The core sees a service only through this interface, via
 * `subjects/registry.ts`. A new type needs its own folder and one line in that file. Function members load their code
 * lazily, which keeps `./medic --help` fast.
 */
export interface KnownType<Definition = ServiceDefinition<unknown>> {
  /** The `type` value in medic.yaml, such as `tikv`. Also the default name of a service of this type. */
  readonly name: string;
  /** Display name, such as `TiKV`. */
  readonly title: string;
  readonly watch: Readonly<Record<ProfileName, WatchTimings>>;
  /**
   * Returns the type's definition without connecting to a service. The result has nothing specific to one
   * deployment, and is also used for test labs.
   */
  describe(): Promise<Definition>;
  /**
   * Returns the node roles, placeholders and data sources that YAML health checks can use with this type.
   *
   * @param settings - The service's entry in medic.yaml. Omitted for a service in a test lab.
   */
  checkSupport?(settings?: SubjectSettings): Promise<CheckSupport>;
  /** A kind of data source for YAML health checks that is read through this service's own protocol. */
  readonly sourceProtocol?: SourceProtocol;
  /**
   * Opens a recorded cluster state as if it were a live service, so that `medic history whatif` can rerun a past ticket.
   * `state` is the value that the service's observer returned.
   */
  openRecorded(state: unknown): Promise<OpenSubject<unknown, Definition>>;
}

/** A service type that also runs outside Medic's test lab, such as `type: tikv` in medic.yaml. */
export interface SubjectType<
  Settings extends SubjectSettings = SubjectSettings,
  Definition = ServiceDefinition<unknown>,
> extends KnownType<Definition> {
  /** Returns the schema of the medic.yaml settings that are specific to this service type. */
  settings?(): Promise<z.ZodRawShape>;
  /** Lists mistakes that involve several settings, such as a reference to a host that is not defined. */
  validate?(settings: Settings): readonly SettingsProblem[];
  /**
   * Options that tell `medic server observe` and `medic init` where to find the service, such as `--pd URLS` or `--tiup FILE`.
   * Only one can be given.
   */
  readonly discoveryOptions?: readonly DiscoveryOption[];
  /** Lists other commands that the type's repairs run with `sudo`. The access level `restart` grants them. */
  listSudoCommands?(settings: Settings): readonly string[];
  /** Lists the units or containers on a host, if they are not the host's `services`. */
  listUnits?(settings: Settings, host: string): readonly string[];
  /** Lists the nodes that the settings themselves name, each with the name of its host. */
  listDeclaredNodes?(settings: Settings): readonly DeclaredNode[];
  onboarding?(): Promise<Onboarding<Settings>>;
  /**
   * Sets up access to a user's service (as opposed to a test lab), for monitoring and repair. Does not throw if the
   * service is not responding.
   */
  open(settings: Settings, deps: OpenDeps): Promise<OpenSubject<unknown, Definition>>;
  /** Returns the rules that classify commands for the service, as far as they are known without contacting it. */
  rules(settings: Settings, memory: SubjectStateStore): Promise<SubjectRules>;
}

interface DeclaredNode {
  readonly name: string;
  readonly host: string;
  readonly unit?: string;
  readonly container?: string;
  readonly port?: number;
}

/** The rules for classifying commands. `endpoints` maps each `host:port` to the name of the API that it serves. */
export interface SubjectRules extends Pick<ServiceDefinition<unknown>, 'commandClassifiers' | 'httpClassifiers'> {
  readonly endpoints: Readonly<Record<string, string>>;
}
