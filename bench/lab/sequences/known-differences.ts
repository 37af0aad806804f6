/** A known difference, given as a line from `listDifferences`, and its explanation. */
export interface KnownDifference {
  readonly what: string;
  readonly why: string;
}

const SLOW_START_REASON =
  'starting a process takes 1 to 2 s of real time on a busy machine, which counts five times here';
const NO_BALANCE_REASON =
  'leaders that differ by up to 10 stay where they are, and 24 on four stores do not differ by more';
/** Known differences keyed by fault. A test fails if a difference is not listed or a listed one no longer occurs. */
export const KNOWN_DIFFERENCES: Readonly<Record<string, readonly KnownDifference[]>> = {
  node_kill: [
    { what: 'later: healed, status of T answers', why: SLOW_START_REASON },
    { what: 'later: healed, nothing pending', why: SLOW_START_REASON },
    { what: 'only real: healed, leaders of T again', why: NO_BALANCE_REASON },
  ],
  process_pause: [
    {
      what: 'only real: clients give up',
      why: 'after 15 s they do; here the last region had its next leader just before that, on the real cluster just after',
    },
    { what: 'only real: healed, leaders of T again', why: NO_BALANCE_REASON },
  ],
  pd_leader_kill: [{ what: 'later: healed, PD calls all members healthy', why: SLOW_START_REASON }],
  two_pds_killed: [{ what: 'later: healed, PD calls all members healthy', why: SLOW_START_REASON }],
  leader_concentration: [
    {
      what: 'only stand-in: leaders come to T',
      why: 'the store of the real cluster led 11 of its 12 regions before; here it leads a third of its own',
    },
  ],
  leader_concentration_grant: [
    {
      what: 'only real: slow_score of T rises',
      why: 'balance-leader went on there, and the leaders that swung for as long as it lasted starved the store; here it is paused',
    },
    { what: 'only real: healed, nothing pending', why: 'a peer that waits while leaders swing; here they stay' },
  ],
  store_offline_by_mistake: [
    { what: 'only real: clients give up', why: 'the builds for debugging were slow enough for it on 2 cores' },
  ],
};
