/** What Medic may do on a host. Each level includes the ones before it. */
export const ACCESS_LEVELS = ['read', 'restart', 'repair'] as const;
export type AccessLevel = (typeof ACCESS_LEVELS)[number];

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
  /** If omitted, only `sudo` and the host's sudoers file limit Medic. */
  readonly access?: AccessLevel;
  /**
   * Whether queries may read files that only root can, where Medic has root.
   *
   * @default true
   */
  readonly readAsRoot?: boolean;
  /** Paths that the host's index leaves out, with whatever is under them. `*` and `?` are wildcards. */
  readonly excludePaths?: readonly string[];
  /** The commands that may run as root below the level `repair`. They are derived from the service, not configured. */
  readonly grants?: readonly string[];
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

/** A host of the estate, whether or not a service runs on it. */
export interface KnownHost extends HostSettings {
  readonly environment: string;
  readonly groups: readonly string[];
  /** The host's name in the inventory, if that is not a valid `name`. */
  readonly alias?: string;
  /** For the tickets of alerts that belong to no service. The default is `observe`. */
  readonly autonomy?: 'observe' | 'ask';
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
  /** Jump hosts, as `[user@]host[:port]` separated by commas. */
  readonly jump?: string;
  /** Path of a private key file for the jump hosts. */
  readonly jumpIdentity?: string;
}
