/** Where an event comes from. */
export const SOURCES = ['patrol', 'alertmanager', 'pagerduty', 'github', 'deploy', 'file'] as const;
export type Source = (typeof SOURCES)[number];

/** Something that happened, or was handed in, and that an agent may have to look at. */
export interface Event {
  readonly from: Source;
  /** What it is, in the sender's word: `workflow_run`, `incident.triggered`; of a file its format: `junit`. */
  readonly kind: string;
  /** What triggers may ask for: `conclusion`, `repository`, `service`. */
  readonly fields: Readonly<Record<string, string>>;
  /** In one line. */
  readonly title: string;
}

/** What an agent declares to be its business. All that is given has to fit. */
export interface Trigger {
  readonly from: Source;
  /** Absent: whatever comes from there. */
  readonly kind?: readonly string[];
  /** Values of fields, one of them each, whatever the case of their letters. */
  readonly when?: Readonly<Record<string, readonly string[]>>;
}
