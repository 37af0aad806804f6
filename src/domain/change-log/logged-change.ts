import type { Instant, TicketId } from '../ids.js';

export const LOGGED_CHANGE_KINDS = [
  'release',
  'rollout',
  'sync',
  'edit',
  'package',
  'restart',
  'reboot',
  'repair',
  'reported',
] as const;

export type LoggedChangeKind = (typeof LOGGED_CHANGE_KINDS)[number];

/** One entry of an environment's change log. With neither `service` nor `host`, it concerns the whole environment. */
export interface LoggedChange {
  /** Derived from what identifies the change, so that two workers, a restart or a retry log it once. */
  readonly id: string;
  /** When it happened, or when it was first seen if that is all that is known. */
  readonly at: Instant;
  /** Set if it is only known to have happened between this time and `at`. */
  readonly notBefore?: Instant;
  readonly environment: string;
  readonly kind: LoggedChangeKind;
  readonly summary: string;
  /** Who says so, such as `Medic`, `Argo CD` or `GitHub`. */
  readonly source: string;
  readonly service?: string;
  readonly host?: string;
  readonly revision?: string;
  readonly previousRevision?: string;
  readonly author?: string;
  /** An http or https address for people to follow. Medic never fetches it. */
  readonly url?: string;
  readonly ticket?: TicketId;
}

type OrUndefined<T> = { readonly [K in keyof T]: undefined extends T[K] ? T[K] | undefined : T[K] };

export interface NewChange extends OrUndefined<Omit<LoggedChange, 'id' | 'environment'>> {
  /** The change's identity in its environment. A key that is already logged is not logged again, whatever its time. */
  readonly key: string;
  /** `undefined` stands for `UNKNOWN_ENVIRONMENT`. */
  readonly environment: string | undefined;
}

export interface ChangeQuery {
  /** `undefined` stands for `UNKNOWN_ENVIRONMENT`. */
  readonly environment: string | undefined;
  /**
   * A change matches if it names one of these services, one of the `hosts`, or no service and no host. If both are
   * omitted, every change of the environment matches. Case is ignored.
   */
  readonly services?: readonly string[] | undefined;
  readonly hosts?: readonly string[] | undefined;
  /** Both bounds are inclusive, and are compared with `at`. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** At most `MAX_LISTED_CHANGES`. */
  readonly limit: number;
}

export interface ChangeList {
  /** Newest first. */
  readonly changes: readonly LoggedChange[];
  /** More changes match. Half of the limit then goes to the newest, and the services and hosts share the rest. */
  readonly isCut: boolean;
  /** How many damaged entries were left out, if any. */
  readonly unreadable?: number;
}

/** The log of tickets whose environment is not known: those of a lab, and alerts that could be from anywhere. */
export const UNKNOWN_ENVIRONMENT = 'unknown';

/** In characters. `name` applies to a source, service, host, revision and author. */
export const CHANGE_TEXT_LIMITS = { summary: 500, name: 200, url: 1_000 } as const;

export const MAX_LISTED_CHANGES = 500;

/** Unlike Medic's other data, changes expire by default, because anyone with the intake's token can add them. */
export const DEFAULT_CHANGE_RETENTION_MS = 90 * 86_400_000;
