import type { KnownType, SubjectType } from '../src/subject/type.js';
import { RATE_LIMITER_TYPE } from './rate-limiter/type.js';
import { REDIS_TYPE } from './redis/type.js';
import { TIKV_TYPE } from './tikv/type.js';

/** Those that medic.yaml can name. */
export const SUBJECT_TYPES: readonly [SubjectType, ...SubjectType[]] = [
  TIKV_TYPE as SubjectType,
  REDIS_TYPE as SubjectType,
];

/** Every kind of service that Medic knows. */
export const KNOWN_TYPES: readonly [KnownType, ...KnownType[]] = [...SUBJECT_TYPES, RATE_LIMITER_TYPE];

/** The type of a subject of medic.yaml, where no other can stand. */
export function typeNamed(name: string): SubjectType {
  const found = SUBJECT_TYPES.find((type) => type.name === name);
  if (!found) throw new Error(`there is no type of subjects named ${name}`);
  return found;
}

/** Of a subject that is known by nothing but its name, as in the record of a ticket. */
export const typeOfSubject = (subject: string): KnownType =>
  KNOWN_TYPES.find(({ name }) => name === subject) ?? KNOWN_TYPES[0];
