import type { RightEnd } from '../../chaos/protocol.js';
import type { Instant } from '../../src/domain/ids.js';
import type { WatchTimes } from '../../src/domain/profile.js';
import type { Work } from './scoring/record.js';
import type { Claim, Done } from './scoring/verdict.js';
import type { Site } from './site.js';

/** The party that is expected to detect a fault and respond to it. */
export interface Operator {
  /** Starts monitoring a service, and returns once the operator considers it healthy. */
  start(site: Site): Promise<AtWork>;
}

export interface AtWork {
  /** Waits until the operator has finished handling what it detected, or until the timeout. */
  outcome(about: Disturbance): Promise<Outcome>;
  /** Returns the totals since the operator started. */
  done(): Promise<Done>;
  end(): Promise<void>;
}

/** An injected fault. `since` is when its effect was confirmed. The service was healthy before `begunAt`. */
export interface Disturbance {
  readonly begunAt: Instant;
  readonly since: Instant;
  readonly rightEnd: RightEnd;
}

export interface Outcome {
  readonly claim: Claim;
  readonly work: Work;
}

/** Number of samples within which a fault that warrants a ticket must be detected. */
const NOTICED_IN = 60;
/** Number of samples to wait when it is acceptable for no ticket to be opened. */
const QUIET_FOR = 20;

/** Returns how long to wait for a ticket, in ms. */
export const patience = ({ kind }: RightEnd, { sampleMs }: WatchTimes): number =>
  sampleMs * (kind === 'no-ticket' || kind === 'self-cleared' ? QUIET_FOR : NOTICED_IN);

export const SILENT: Outcome = {
  claim: { end: 'silent', cause: null, acts: 0 },
  work: { detectMs: null, repairMs: null, provenMs: null, queries: 0, tokens: 0, usd: 0, tickets: [] },
};

/** An operator that does nothing. Shows which faults clear by themselves. */
export const NOBODY: Operator = {
  async start({ type, profile }) {
    return {
      async outcome({ rightEnd }) {
        await new Promise((later) => setTimeout(later, patience(rightEnd, type.watch[profile])));
        return SILENT;
      },
      done: async () => ({ tickets: 0, acts: 0 }),
      end: async () => undefined,
    };
  },
};
