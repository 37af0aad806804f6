import type { RightEnd } from '../../chaos/protocol.js';
import type { Instant } from '../../src/domain/ids.js';
import type { WatchTimes } from '../../src/domain/profile.js';
import type { Work } from './scoring/record.js';
import type { Claim, Done } from './scoring/verdict.js';
import type { Site } from './site.js';

/** Whoever is to notice a fault and do something about it. */
export interface Operator {
  /** Begins to care for a service, and returns once it finds nothing wrong with it. */
  start(site: Site): Promise<AtWork>;
}

export interface AtWork {
  /** Waits until it is done with whatever it found, or its time is over. */
  outcome(about: Disturbance): Promise<Outcome>;
  /** Since it began. */
  done(): Promise<Done>;
  end(): Promise<void>;
}

/** `since`: when its effect was seen. `begunAt`: before it nothing was wrong. */
export interface Disturbance {
  readonly begunAt: Instant;
  readonly since: Instant;
  readonly rightEnd: RightEnd;
}

export interface Outcome {
  readonly claim: Claim;
  readonly work: Work;
}

/** Samples in which something that asks for a ticket has to be noticed. */
const NOTICED_IN = 60;
/** Where no ticket may be right, so many without one are enough. */
const QUIET_FOR = 20;

/** How long a ticket is waited for, ms. */
export const patience = ({ kind }: RightEnd, { sampleMs }: WatchTimes): number =>
  sampleMs * (kind === 'no-ticket' || kind === 'self-cleared' ? QUIET_FOR : NOTICED_IN);

export const SILENT: Outcome = {
  claim: { end: 'silent', cause: null, acts: 0 },
  work: { detectMs: null, repairMs: null, provenMs: null, queries: 0, tokens: 0, usd: 0, tickets: [] },
};

/** Nobody cares for it: what ends by itself. */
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
