import { setTimeout as sleep } from 'node:timers/promises';
import type { ExpectedOutcome } from '../../chaos/protocol.js';
import type { Instant } from '../../src/domain/ids.js';
import type { WatchTimings } from '../../src/domain/profile.js';
import type { OperatorMetrics } from './scoring/record.js';
import type { OperatorClaim, OperatorTotals } from './scoring/verdict.js';
import type { TrialSite } from './site.js';

/** The operator under test in a trial: either Medic or a baseline that does nothing. */
export interface Operator {
  /** Starts monitoring a service, and returns once the operator considers it healthy. */
  start(site: TrialSite, rightEnd: ExpectedOutcome): Promise<RunningOperator>;
}

export interface RunningOperator {
  /** Waits until the operator has finished handling what it detected, or until the timeout. */
  waitForOutcome(about: InjectedFault): Promise<Outcome>;
  getTotals(): Promise<OperatorTotals>;
  stop(): Promise<void>;
}

/** An injected fault. `since` is when its effect was confirmed. The service was healthy before `begunAt`. */
export interface InjectedFault {
  readonly begunAt: Instant;
  readonly since: Instant;
  readonly rightEnd: ExpectedOutcome;
  /** Called now and then while the operator verifies a repair, which it may yet roll back. */
  onVerifying(): Promise<void>;
}

export interface Outcome {
  readonly claim: OperatorClaim;
  readonly work: OperatorMetrics;
}

/** Time allowed for opening a ticket after a fault, as a number of health check intervals. */
const DETECTION_SAMPLES = 60;
/** Time to watch for a ticket after a fault that does not require one, as a number of health check intervals. */
const QUIET_SAMPLES = 20;

export const getTicketWaitMs = ({ kind }: ExpectedOutcome, { sampleMs }: WatchTimings): number =>
  sampleMs * (kind === 'no-ticket' || kind === 'self-cleared' ? QUIET_SAMPLES : DETECTION_SAMPLES);

export const NO_TICKET_OUTCOME: Outcome = {
  claim: { end: 'silent', cause: null, acts: 0 },
  work: { detectMs: null, repairMs: null, provenMs: null, queries: 0, tokens: 0, usd: 0, tickets: [] },
};

/** An operator that does nothing. Shows which faults clear by themselves. */
export const NOOP_OPERATOR: Operator = {
  async start({ type, profile }) {
    return {
      async waitForOutcome({ rightEnd }) {
        await sleep(getTicketWaitMs(rightEnd, type.watch[profile]));
        return NO_TICKET_OUTCOME;
      },
      getTotals: async () => ({ tickets: 0, acts: 0 }),
      stop: async () => undefined,
    };
  },
};
