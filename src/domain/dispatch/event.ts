export const SOURCES = ['patrol', 'alertmanager', 'pagerduty', 'github', 'deploy', 'file'] as const;
export type Source = (typeof SOURCES)[number];

/** Something that can trigger an agent, such as an alert, a GitHub webhook or a submitted file. */
export interface Event {
  readonly from: Source;
  /** The sender's event type, such as `workflow_run`. For a file, it is the format, such as `junit`. */
  readonly kind: string;
  /** Fields that triggers can match, such as `conclusion`, `repository` and `service`. */
  readonly fields: Readonly<Record<string, string>>;
  readonly title: string;
}

/** Describes the events that an agent handles. All specified conditions must match. */
export interface Trigger {
  readonly from: Source;
  /** If omitted, every event from the source matches. */
  readonly kind?: readonly string[];
  /** Accepted values for each field. Each field must match one of its values, ignoring case. */
  readonly when?: Readonly<Record<string, readonly string[]>>;
}
