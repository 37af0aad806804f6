import type { Instant, Target } from '../ids.js';

/** `unknown` means that Medic has no data. It is never shown as healthy or as broken. */
export type Tone = 'ok' | 'warning' | 'bad' | 'unknown';

export interface Statement {
  readonly tone: Tone;
  /** One short sentence, with a capital letter and a full stop. */
  readonly text: string;
  /** The failing check that declares this impact. */
  readonly check?: string;
}

/** What a fault means for the users of a service at one moment. */
export interface Impact {
  /** Whether requests are failing. */
  readonly clients: Statement;
  /** How many nodes are up, and how close the service is to losing quorum. */
  readonly quorum: Statement;
  /** Only on a ticket: what its main alert measured, and when. The tone is `unknown` once it no longer fires. */
  readonly alert?: Statement;
}

export interface ObservedImpact extends Impact {
  readonly at: Instant;
}

export interface NodeStatus {
  readonly name: Target;
  readonly role: string;
  readonly tone: Tone;
  /** One or two words, such as `Up`, `Leader` or `Frozen`. */
  readonly label: string;
}

/** One measured value, which Medic keeps a history of and draws on tickets. */
export interface Gauge {
  /** The title of its graph, such as `Client latency, p99`. Gauges with the same title share a graph. */
  readonly title: string;
  /** Such as `ms` or `%`. Empty for a count. */
  readonly unit: string;
  readonly target: Target | null;
  readonly value: number;
  /** The checks whose tickets show this gauge. With `any`, it follows those gauges on every ticket. */
  readonly checks: readonly string[] | 'any';
}
