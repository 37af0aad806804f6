/** An incoming webhook or uploaded file. Alerts about monitored services are handled separately. */
export interface IntakeMessage {
  readonly from: 'github' | 'pagerduty' | 'alertmanager' | 'file';
  /** The GitHub event name, or a file name. */
  readonly name: string;
  readonly text: string;
}
