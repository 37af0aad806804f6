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

/** A host entry in medic.yaml. */
export interface HostSettings {
  readonly name: string;
  /** The address by which the service's members know this host, without a port. */
  readonly address: string;
  readonly transport: 'none' | 'local' | 'ssh';
  /** SSH settings that the user's own SSH configuration does not provide. */
  readonly ssh?: SshSettings;
  /** Names of service manager units, such as `tikv-20160`, or of containers. */
  readonly services: readonly string[];
  /** Whether the services are started with `sudo -n`, for a non-root user. */
  readonly sudo: boolean;
  /**
   * The systemd instance that runs the units.
   *
   * @default 'system'
   */
  readonly systemd?: 'system' | 'user';
  /** The container engine, if the services are containers. */
  readonly containers?: 'docker' | 'podman';
  /**
   * The container's name, if the host is a container. `transport` then specifies how to reach the machine that runs the
   * container.
   */
  readonly container?: string;
}

/** SSH connection settings for a host that supplement the user's SSH configuration. */
export interface SshSettings {
  /** The SSH address, if it differs from the address that members use. */
  readonly address?: string;
  readonly port?: number;
  readonly user?: string;
  /** Path of a private key file. */
  readonly identity?: string;
  /** Path of an SSH configuration file to use instead of the user's own. */
  readonly config?: string;
}
