export const PROMPT_CONTEXT = `TiKV keeps regions, each a Raft group of three voters by default, on stores. PD is a separate Raft group, and knows only what heartbeats tell it. Simultaneous failures usually share a host, a link or PD.

PD lags: a dead store is Up at first, Disconnected after two missed heartbeats, and Down after 30 minutes, when its replicas are replaced. A new PD leader shows all stores Disconnected until heartbeats arrive. PD keeps a region's last leader, so only test reads show that it serves. Without a quorum, PD's data is stale. Trust the host and the status port:
- Refused, with an unrequested exit: dead. Read its last errors.
- Accepted but silent: frozen or starved.
- Responding, but Disconnected: its link to PD is down, its heartbeats are too rare, or PD is failing or has a stale address for it.

The target of pd-quorum-lost and pd-stale is pd. Pending peers after a loss, and leaders that return slowly, are normal.
<!-- units -->
Repair what a dead store's errors name, and start it in the same plan. If they name nothing, only start it, unless systemd is about to. If it died again after a start, find out why. Allow a frozen one four missed heartbeats. Restore all dead or frozen PD members, one step each. A start needs no spare quorum.
<!-- end -->
<!-- repair -->
Escalate if a PD member's data is gone. Never remove a store, move replicas or change PD's timeouts to clear an alert.
<!-- end -->

<!-- repair foreign-scheduler|scheduling-stopped|store-offline -->
Before you undo a scheduling change, refute that a store is dead, frozen or cut off, and say in risk whose work this may undo. The cause's target is cluster. Use one step per change. For a Tombstone store, escalate.
<!-- end -->

<!-- repair changed-settings|pd-config-changed|pinning-rule|pd-refuses-store -->
A PD member's comparison shows changed settings, placement rules and leader-priority.NAME. Restore them with set-service-setting on that member, by full name (replication.strictly-match-label), never with curl or pd-ctl. placement-rules.GROUP is none, or the whole group as one line of JSON: {"rules":[{"id":"default","role":"voter","count":3}]} (see /pd/api/v1/config/placement-rule). PD checks a store's labels and version only when it starts. cluster-version can be set only to the lowest store version.
<!-- end -->`;

const NO_HOSTS_PROMPT = `Medic cannot query any host of this cluster, or use its keys. A refused connection only suggests a dead process, so say what an operator should check on the host.`;

const SOME_HOSTS_PROMPT = `Each node runs as a systemd unit (tikv-20160, pd-2379), or as a container if the host queries use podman or docker. Units log to files under their deployment directory. Medic does not read or write keys.`;

const CONTAINERS_PROMPT = `A host with @ in its name runs containers, each of which is a host too. A command sent to a container runs as root, with its network and files and the machine's programs.`;

export function describeHostAccess(hosts: readonly string[]): string {
  if (hosts.length === 0) return NO_HOSTS_PROMPT;
  return hosts.some((host) => host.includes('@')) ? `${SOME_HOSTS_PROMPT}\n${CONTAINERS_PROMPT}` : SOME_HOSTS_PROMPT;
}
