/** What every subject of medic.yaml says; the rest is its type's own part. */
export interface SubjectSettings {
  readonly name: string;
  readonly type: string;
  readonly hosts: readonly HostSettings[];
  readonly source?: SourceSettings;
}

/** Where the code of a service is, and how a revision of it comes to run. */
export interface SourceSettings {
  /** A git repository on the machine of Medic: with its files, a worktree or a bare one. */
  readonly repository: string;
  /** Where this service lies in it; absent: all of it is this service's. */
  readonly within?: string;
  /**
   * Prints what runs, by hash, tag or branch: once, or for each node. It changes nothing. Absent: the repository is rolled out by itself, so
   * that its newest commit to this service is what runs.
   */
  readonly running?: string;
  /** Deploys `{{revision}}`. Absent: Medic rolls nothing back. */
  readonly deploy?: string;
  /** The host on which both run, of those of the subject; absent: the machine of Medic. */
  readonly on?: string;
  /** Files and folders, from `within` on. */
  readonly configuration: readonly string[];
  readonly schema: readonly string[];
  /** Tells by its exit whether a copy of the repository, in which it is started, is good. Absent: patches are not tested. */
  readonly test?: string;
}

/** A host of medic.yaml. */
export interface HostSettings {
  readonly name: string;
  /** As the members of the service are addressed, without a port. */
  readonly address: string;
  readonly transport: 'none' | 'local' | 'ssh';
  /** What the user's own configuration of `ssh` does not say. */
  readonly ssh?: SshSettings;
  /** Units of its service manager, like `tikv-20160`, or containers. */
  readonly services: readonly string[];
  /** They are started by `sudo -n`, for a user that is not root. */
  readonly sudo: boolean;
  /** Whose service manager runs the units; absent: that of the system. */
  readonly systemd?: 'system' | 'user';
  /** The services are containers of this engine. */
  readonly containers?: 'docker' | 'podman';
}

/** How `ssh` gets to a host, where its own configuration does not say. */
export interface SshSettings {
  /** When it is not the one by which members are addressed. */
  readonly address?: string;
  readonly port?: number;
  readonly user?: string;
  /** The file of a private key. */
  readonly identity?: string;
  /** A configuration of `ssh` in place of the user's own. */
  readonly config?: string;
}
