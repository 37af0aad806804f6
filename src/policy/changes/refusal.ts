import type { ErrorCode } from '../../domain/errors.js';
import type { SelfScope } from '../classifiers/self.js';

export interface Refusal {
  readonly code: ErrorCode;
  readonly reason: string;
}

export const forbid = (reason: string): Refusal => ({
  code: 'MEDIC_POLICY_FORBIDDEN',
  reason: `${reason}: an operator must do this manually`,
});

export const forbidSelf = (reason: string): Refusal => ({ code: 'MEDIC_POLICY_SELF', reason });

/** Refuses a change that is wrong as written. The reason says how to correct it. */
export const reject = (reason: string): Refusal => ({ code: 'MEDIC_POLICY_PRECONDITION', reason });

/** Checks whether a unit's name is that of one of Medic's programs, such as `medic.service` or `medic-worker@1`. */
export const isOwnUnit = (name: string, { programs }: SelfScope): boolean =>
  programs.includes(name.split(/[-@.]/)[0] ?? '');
