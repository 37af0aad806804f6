/** Background on TiKV that a model needs to reason about the cluster state. */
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
