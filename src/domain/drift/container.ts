/** What a comparison says about a node's container, whether or not it has changed. */
export interface ContainerReport {
  /** Its name in the Compose file. */
  readonly service?: string;
  /** The Compose and env files that define it, by their paths on its machine. */
  readonly files: readonly string[];
  /** Its image, command, health check, networks and environment, as `NAME=VALUE` with possible secrets masked. */
  readonly settings: readonly string[];
  /** True if the healthy snapshot is of an earlier container with the same name. */
  readonly isRecreated: boolean;
  readonly peers: readonly ContainerPeer[];
}

/** Another container on one of the same networks. */
export interface ContainerPeer {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly ips: readonly string[];
  /** `finished` means that it exited with code 0, as a job does. */
  readonly state: 'up' | 'down' | 'finished';
  /** True if it started after the node did. */
  readonly isNewer: boolean;
  readonly exposedPorts: readonly number[];
  readonly listeningPorts: readonly number[];
}

/** Matches the usual ways in which a program says that it cannot reach another. */
export const CONNECTION_ERROR =
  /connection refused|connect(ion)? time(d )?out|\bE(CONNREFUSED|HOSTUNREACH|NOTFOUND|AI_AGAIN|TIMEDOUT)\b|no route to host|(could not|couldn't|cannot|can't|unable to|failed to) (connect|reach|resolve|translate host)|connecting to upstream|upstream timed out|no live upstreams|host not found|no such host|bad address|name or service not known|UnknownHostException|connect\(\) failed|host is unreachable|name resolution|dial tcp|communications link failure/i;
