import type { ApprovalFact } from '../domain/approval/proposal.js';
import type { Target } from '../domain/ids.js';
import type { CommandClassifier, HttpClassifier } from '../policy/classifier.js';
import type { QuorumState } from '../policy/quorum-state.js';
import type { Action } from './action.js';
import type { ChangeSupport } from './capabilities/changes.js';
import type { DefaultSettings } from './capabilities/default-settings.js';
import type { Integrations } from './capabilities/integrations.js';
import type { Investigation } from './capabilities/investigation.js';
import type { NodeDescriptions } from './capabilities/node-descriptions.js';
import type { NodeListing } from './capabilities/nodes.js';
import type { PlaybookSupport } from './capabilities/playbooks.js';
import type { ResponseFormatting } from './capabilities/response-formatting.js';
import type { StatusReporting } from './capabilities/status-reporting.js';
import type { DiagnosisRule } from './diagnosis-rule.js';
import type { CauseClass, HealthCheck } from './health-check.js';

/**
 * The definition of a service that Medic manages, such as a TiKV cluster: its checks, causes, actions and rules, plus
 * any optional capabilities. Adding a type of service needs no changes outside that type's own folders.
 *
 * `P` is the type of its cluster state. All members are pure. Side effects belong in `SubjectObserver`.
 */
export interface Subject<P>
  extends SubjectCore<P>,
    Investigation<P>,
    NodeListing<P>,
    NodeDescriptions<P>,
    PlaybookSupport<P>,
    ChangeSupport<P>,
    Integrations,
    DefaultSettings,
    StatusReporting<P>,
    ResponseFormatting {}

/** The properties and methods that every `Subject` must have. */
export interface SubjectCore<P> {
  readonly name: string;
  readonly checks: readonly HealthCheck<P>[];
  /**
   * All failure modes that Medic can diagnose for this service, such as `process-dead`. Omits the catch-all `other`.
   */
  readonly causes: readonly CauseClass<P>[];
  readonly actions: readonly Action<P>[];
  readonly commandClassifiers: readonly CommandClassifier[];
  readonly httpClassifiers: readonly HttpClassifier[];
  readonly rules: readonly DiagnosisRule<P>[];
  /**
   * The version of the diagnosis rules, which changes whenever the rules do. Re-evaluating an investigation round with
   * the same version gives the same result.
   */
  readonly rulesVersion: string;
  /**
   * Returns the replica groups and their members, for the quorum check. The cluster state must have been read at the
   * `placement` level of detail, which includes where each replica is.
   */
  quorum(state: P): QuorumState;
  /**
   * Returns the facts that identify a target in an approval: its name, ID, address and process start time. A new
   * process with the same name counts as a different target. Do not include facts that change during normal operation.
   */
  identity(state: P, target: Target): readonly ApprovalFact[];
  /** Summarises the cluster state in at most 12 lines, for the model's input, the timeline and the CLI. */
  summary(state: P): readonly string[];
  /** Set by `defineSubjectType`, for a type that does not ship with Medic. */
  readonly isUserDefined?: true;
  /** Background that a model needs about this kind of system, in addition to the agent's runbook. */
  readonly promptContext: string;
}
