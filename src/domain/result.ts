/** The outcome of work that is expected to fail at times. `why` is written for people: never branch on it. */
export type Result<T> = { readonly ok: true; readonly value: T } | Failure;

export interface Failure {
  readonly ok: false;
  readonly why: string;
}

export const success = <T>(value: T): Result<T> => ({ ok: true, value });

export const failure = (why: string): Failure => ({ ok: false, why });
