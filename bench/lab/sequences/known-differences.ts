/**
 * A known difference between the simulator and the real cluster, given as a line from `listDifferences`, and its
 * explanation.
 */
export interface KnownDifference {
  readonly what: string;
  readonly why: string;
}

const SLOW_START_REASON =
  'starting a process takes 1 to 2 s of real time on a busy machine, and the simulator runs on a time scale that multiplies this delay by five';
const NO_BALANCE_REASON =
  'leaders are not rebalanced while the counts per store differ by 10 or less, and 24 leaders on four stores stay within that range';
/**
 * Known differences between the simulator and a real cluster, keyed by fault. A test fails if a difference is not
 * listed or a listed one no longer occurs.
 */
export const KNOWN_DIFFERENCES: Readonly<Record<string, readonly KnownDifference[]>> = {
  node_kill: [
    { what: 'later: healed, status port of T responds', why: SLOW_START_REASON },
    { what: 'later: healed, no peer is pending', why: SLOW_START_REASON },
    { what: 'only real: healed, leaders return to T', why: NO_BALANCE_REASON },
  ],
  process_pause: [
    {
      what: 'only real: clients give up',
      why: 'clients give up after 15 s; the last region elected a new leader just before that limit in the simulator, and just after it on the real cluster',
    },
    { what: 'only real: healed, leaders return to T', why: NO_BALANCE_REASON },
  ],
  pd_leader_kill: [{ what: 'later: healed, PD reports all members as healthy', why: SLOW_START_REASON }],
  two_pds_killed: [{ what: 'later: healed, PD reports all members as healthy', why: SLOW_START_REASON }],
  leader_concentration: [
    {
      what: 'only simulated: leaders move to T',
      why: 'before the fault, the store on the real cluster already led 11 of its 12 regions; the simulated store leads a third of its regions',
    },
  ],
  leader_concentration_grant: [
    {
      what: 'only real: slow_score of T rises',
      why: 'on the real cluster, balance-leader kept running, so leaders moved back and forth throughout the fault and overloaded the store; in the simulator, balance-leader is paused',
    },
    {
      what: 'only real: healed, no peer is pending',
      why: 'on the real cluster, a peer was pending while leaders moved back and forth; in the simulator, leaders do not move back',
    },
  ],
  store_offline_by_mistake: [
    {
      what: 'only real: clients give up',
      why: 'the real cluster ran debug builds on 2 cores, which was slow enough for clients to give up',
    },
  ],
};
