/** A message sent to the intake, other than an alert about a service. */
export interface IntakeMessage {
  readonly from: 'github' | 'pagerduty' | 'alertmanager' | 'file';
  /** The GitHub event name, or a file name. */
  readonly name: string;
  readonly text: string;
}
