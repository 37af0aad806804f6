export const PROMPT_CONTEXT = `TiKV stores data in regions. Each region is a Raft group with (by default) three voters on three stores. PD is a
separate Raft group: it tracks membership and receives heartbeats from every store and every region leader. What PD reports
is derived from those heartbeats.

- PD lags: a store becomes Disconnected only after two missed heartbeats, and Down after 30 minutes. A dead store is still
  "Up" at first. Medic's own port check and the process status from the host show the failure immediately.
- PD loses heartbeat state: a new or restarted PD leader shows every store as Disconnected, with old heartbeat times and no
  slow score, until the next heartbeats arrive. This reflects PD's state, not a problem with the stores.
- A refused connection on the status port means no process. A connection that is accepted but gets no response means a frozen
  or starved process. If the status port responds while PD reports Disconnected, the link between the store and PD is down.
- When a store is lost, its regions elect leaders elsewhere within seconds; "pending peer" then counts the regions that are
  missing that store. After a repair, leaders return slowly and unevenly, which is normal.
- Never take a second member out of service while one is impaired. Restore dead members first. PD does not replace replicas
  for many minutes, so there is time.
- Do not start a store that was stopped deliberately.
- HTTP 200 from PD for a change only means that it was queued. Poll the state until the change has taken effect.`;

const NO_HOSTS_PROMPT = `- Medic cannot query any host of this cluster, and does not read or write its keys. Process state can only be inferred
  from PD and from port checks: a refused connection is a hint, not proof. Say what an operator should check on the host.`;

const SOME_HOSTS_PROMPT = `- Each node runs as a systemd unit on its host (\`tikv-20160\`, \`pd-2379\`): inspect it with \`systemctl show\`, \`journalctl -u\`
  and other read-only commands. If the host queries mention \`podman\` or \`docker\`, the node runs as a container. TiKV and PD units
  write their logs to files under their deployment directory. Hosts that are not listed cannot be queried. Medic does not
  read or write keys in this cluster.`;

const CONTAINERS_PROMPT = `- A host whose name contains \`@\` is a machine that runs containers. Each container is listed as a host too. A command sent to a
  container sees that container's network and files, runs as root, and uses the machine's programs.`;

export function describeHostAccess(hosts: readonly string[]): string {
  if (hosts.length === 0) return NO_HOSTS_PROMPT;
  return hosts.some((host) => host.includes('@')) ? `${SOME_HOSTS_PROMPT}\n${CONTAINERS_PROMPT}` : SOME_HOSTS_PROMPT;
}
