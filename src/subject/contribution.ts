import type { ApprovalFact } from '../domain/approval/proposal.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { QuorumState } from '../policy/quorum-state.js';
import type { NamedAction } from './action.js';
import type { FailureMode, HypothesisRefinements, Symptom, TicketFacts } from './failure-mode.js';
import type { HealthCheck } from './health-check.js';
import type { HealthReport } from './health-report.js';
import type { Members } from './members.js';
import type { Operations } from './operations.js';
import type { Queries } from './queries.js';
import type { Sources } from './sources.js';

/**
 * One entry in a service's definition, such as TiKV's own knowledge, its YAML checks or its playbooks. It has only the
 * parts that it adds, and they are pure. `defineService` says how the parts of several contributions combine.
 */
export interface Contribution<P> extends Partial<Members<P> & Sources<P> & Queries<P> & Operations<P>>, Refinements<P> {
  readonly name: string;
  /** Set if it describes what the service runs on. Its checks, symptoms and missing sources then come first. */
  readonly isPlatform?: true;
  /** Change it whenever a symptom, a query or a confidence changes. Its hash is recorded with each diagnosis. */
  readonly rulesVersion?: string;
  /** The health checks that belong to no single failure mode. */
  readonly checks?: readonly HealthCheck<P>[];
  readonly symptoms?: readonly Symptom<P>[];
  readonly modes?: readonly FailureMode<P>[];
  readonly health?: HealthReport<P>;
  /** Lists queries that run before the diagnosis starts, so that no model call is spent requesting them. */
  initialQueries?(ticket: TicketFacts<P>): readonly Call[];
  /** Like `initialQueries`, but ahead of those of earlier contributions. Only the first eight in all are run. */
  leadingQueries?(ticket: TicketFacts<P>): readonly Call[];
  /** Lists the platform's names under which the service is reached, and those that it was seen to call. */
  listLinks?(state: P): NamedLinks;
  /** Limits this contribution's formatting of responses to its own calls. */
  ownsCall?(call: Call): boolean;
  /** Converts the cluster state to and from its stored form, if released versions used other keys. */
  readonly storage?: { write(state: P): unknown; read(stored: unknown): unknown };
}

export interface NamedLinks {
  readonly serves: readonly string[];
  readonly calls: readonly string[];
  /** What the configuration names, whether or not it is ever called. */
  readonly names?: readonly string[];
}

/** The only ways in which one contribution can affect what the others add. */
interface Refinements<P> extends HypothesisRefinements<P> {
  /** Returns the check as it is to run, or `null` to switch it off. */
  tuneCheck?(check: HealthCheck<P>): HealthCheck<P> | null;
  /** Returns the reason why an action cannot run on a target, whatever its precondition says. */
  refuseAction?(action: NamedAction<P>, state: P, target: Target): string | null;
  refineQuorum?(quorum: QuorumState, state: P): QuorumState;
  refineIdentity?(facts: readonly ApprovalFact[], state: P, target: Target): readonly ApprovalFact[];
  /** Receives the initial queries of the earlier contributions. */
  refineQueries?(queries: readonly Call[], ticket: TicketFacts<P>): readonly Call[];
}
