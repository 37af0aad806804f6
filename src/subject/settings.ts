import type { HostSettings } from '../host/settings.js';

/** Settings common to all services in medic.yaml. Each type adds its own. */
export interface SubjectSettings {
  readonly name: string;
  readonly type: string;
  readonly hosts: readonly HostSettings[];
  readonly source?: SourceSettings;
}

export interface SettingsProblem {
  /** The path to the setting within the service's entry in medic.yaml, as keys and list indexes. */
  readonly path: readonly (string | number)[];
  /** The error text that follows the setting's name, such as `must be one of the hosts`. */
  readonly message: string;
  /** The value received. If omitted, the message does not show one. */
  readonly value?: string | number;
}

/** The location of a service's source code and the way its revisions are deployed. */
export interface SourceSettings {
  /** Path of a git repository on Medic's machine. It may be a normal checkout, a worktree or a bare repository. */
  readonly repository: string;
  /** Whether Medic fetches the repository's `origin`, into a copy of its own. */
  readonly fetch?: boolean;
  /** The service's folder within the repository. If omitted, the whole repository belongs to the service. */
  readonly within?: string;
  /**
   * A read-only command that prints the running hash, tag or branch, either once or per node. If omitted, the
   * repository is assumed to deploy automatically, so the service's latest commit is the running revision.
   */
  readonly running?: string;
  /** A command that deploys `{{revision}}`. If omitted, Medic does not roll back deploys. */
  readonly deploy?: string;
  /** The service's host on which `running` and `deploy` are run. If omitted, they run on Medic's machine. */
  readonly on?: string;
  /** Configuration files and folders, relative to `within`. */
  readonly configuration: readonly string[];
  readonly schema: readonly string[];
  /**
   * A test command that runs in a copy of the repository and exits with 0 on success. If omitted, patches are not
   * tested.
   */
  readonly test?: string;
}
