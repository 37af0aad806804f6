/** What somebody sent to the intake, beside alerts about services. */
export interface Letter {
  readonly from: 'github' | 'pagerduty' | 'alertmanager' | 'file';
  /** The event as GitHub names it, or the name of a file. */
  readonly name: string;
  readonly text: string;
}
