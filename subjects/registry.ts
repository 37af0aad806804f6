import type { KnownType, SubjectType } from '../src/subject/type.js';
import { RATE_LIMITER_TYPE } from './rate-limiter/type.js';
import { REDIS_TYPE } from './redis/type.js';
import { SERVICE_TYPE } from './service/type.js';
import { TIKV_TYPE } from './tikv/type.js';

/** Subject types that medic.yaml can name. */
export const SUBJECT_TYPES: readonly [SubjectType, ...SubjectType[]] = [
  TIKV_TYPE as SubjectType,
  REDIS_TYPE as SubjectType,
  SERVICE_TYPE as SubjectType,
];

/** Every service type that Medic supports. */
export const KNOWN_TYPES: readonly [KnownType, ...KnownType[]] = [...SUBJECT_TYPES, RATE_LIMITER_TYPE];

/** Returns the type of a subject in medic.yaml. Throws for an unknown name, which a valid file cannot contain. */
export function getSubjectType(name: string): SubjectType {
  const found = SUBJECT_TYPES.find((type) => type.name === name);
  if (!found) throw new Error(`unknown subject type: ${name}`);
  return found;
}

/**
 * Returns the type of a subject for which only a name is known, as in a ticket's record. Falls back to the first type.
 */
export const inferSubjectType = (subject: string): KnownType =>
  KNOWN_TYPES.find(({ name }) => name === subject) ?? KNOWN_TYPES[0];
