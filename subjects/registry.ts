import type { SourceProtocol } from '../src/checks/definition.js';
import { isImplicitSubject } from '../src/domain/ids.js';
import type { KnownType, SubjectType } from '../src/subject-type/type.js';
import { RATE_LIMITER_TYPE } from './rate-limiter/type.js';
import { REDIS_TYPE } from './redis/type.js';
import { SERVICE_TYPE } from './service/type.js';
import { IMPLICIT_TYPE } from './shared/implicit/type.js';
import { TIKV_TYPE } from './tikv/type.js';

const subjectTypes: [SubjectType, ...SubjectType[]] = [
  TIKV_TYPE as SubjectType,
  REDIS_TYPE as SubjectType,
  SERVICE_TYPE as SubjectType,
];

/** Service types that medic.yaml can name. A type from a user's module is added when the module is loaded. */
export const SUBJECT_TYPES: readonly [SubjectType, ...SubjectType[]] = subjectTypes;

export function registerSubjectType(type: SubjectType): void {
  subjectTypes.push(type);
}

/** Lists every type of service, including those that run only in a lab. */
export const listKnownTypes = (): readonly KnownType[] => [...SUBJECT_TYPES, RATE_LIMITER_TYPE];

export const findKnownType = (name: string): KnownType | undefined =>
  listKnownTypes().find((type) => type.name === name);

/** Returns the type of a service in medic.yaml. Throws for an unknown name, which a valid file cannot contain. */
export function getSubjectType(name: string): SubjectType {
  const found = SUBJECT_TYPES.find((type) => type.name === name);
  if (!found) throw new Error(`unknown service type: ${name}`);
  return found;
}

/** Guesses a service's type from its name, for records such as old tickets that have no type. Defaults to TiKV. */
export const inferSubjectType = (subject: string): KnownType =>
  isImplicitSubject(subject) ? IMPLICIT_TYPE : (findKnownType(subject) ?? SUBJECT_TYPES[0]);

/** A YAML health check on any type of service can read data through any of these protocols. */
export const listSourceProtocols = (): readonly SourceProtocol[] =>
  SUBJECT_TYPES.flatMap(({ sourceProtocol }) => sourceProtocol ?? []);
