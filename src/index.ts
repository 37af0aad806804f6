/** The library entry point. It exports the interfaces and helpers for adding a new type of service to Medic. */
export * as z from 'zod';
export type { ApprovalFact, Inverse, StepDraft } from './domain/approval/proposal.js';
export type { Cause } from './domain/diagnosis/cause.js';
export type { Evidence } from './domain/diagnosis/evidence.js';
export type { Call, HttpCall, ShellCall } from './domain/diagnosis/query.js';
export { type Instant, instant, type Target } from './domain/ids.js';
export { gap, known, negateVerdict, type Reading, type Verdict } from './domain/monitor/reading.js';
export type { CheckFailure, CheckResult, Severity, Violation } from './domain/monitor/violation.js';
export type { ProfileName, WatchTimings } from './domain/profile.js';
export { explainMissingExitCode, runAndCollect } from './host/collect.js';
export type { Host } from './host/host.js';
export { quote } from './host/quote.js';
export type { CommandClass, CommandClassifier, HttpClassifier, Influence } from './policy/classifier.js';
export type { QuorumState } from './policy/quorum-state.js';
export type { Action } from './subject/action.js';
export type { Assessment, CandidateCause, Facts, RepairPlan } from './subject/candidate.js';
export { defineSubjectType, type SubjectTypeDefinition } from './subject/define-type.js';
export { type DetectedMode, defineDetectedMode, type Problem } from './subject/detected-mode.js';
export type { FailureMode } from './subject/failure-mode.js';
export type { CheckVerdict, HealthCheck } from './subject/health-check.js';
export type { SubjectNode } from './subject/members.js';
export type { HttpResult, ObservationTier, SubjectObserver } from './subject/observer.js';
export type {
  CauseClass,
  DiagnosisRule,
  OpenPlugin as OpenSubject,
  PluginType as SubjectType,
  Subject,
  SubjectCore,
} from './subject/released.js';
export type { HostSettings, SubjectSettings } from './subject/settings.js';
export type { OpenDeps } from './subject/type.js';
