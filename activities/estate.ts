import { ESTATE_API } from '../src/domain/diagnosis/query.js';
import { isImplicitSubject } from '../src/domain/ids.js';
import { findClosestMatch } from '../src/util/closest.js';
import type { SubjectContext, SubjectContexts } from './subject-context.js';

/** A service without an environment, such as a lab, sees only itself. */
const canSee = (from: SubjectContext, other: SubjectContext): boolean =>
  from === other || (from.environment !== undefined && from.environment === other.environment && !other.isPrivate);

/** Lists the other services that a ticket of the service `from` may query. */
export function listVisibleServices(contexts: SubjectContexts, from: string): SubjectContext[] {
  const own = contexts.get(from);
  return own ? [...contexts.values()].filter((other) => other !== own && canSee(own, other)) : [];
}

/** Returns the service `name` if a ticket of the service `from` may query it. A service always sees itself. */
export function findVisibleService(contexts: SubjectContexts, from: string, name: string): SubjectContext | undefined {
  if (isImplicitSubject(name) && !isImplicitSubject(from)) return undefined;
  const [own, other] = [contexts.get(from), contexts.get(name)];
  return own && other && canSee(own, other) ? other : undefined;
}

export const SEARCH_ADVICE = `${ESTATE_API} /services?match=TEXT searches by name, host or address`;

/** Does not reveal whether the service exists out of sight. */
export function explainUnknownService(contexts: SubjectContexts, from: string, name: string): string {
  const closest = findClosestMatch(
    name,
    listVisibleServices(contexts, from).map(({ subject }) => subject.name),
  );
  return `${from} sees no service named ${name}, only those of its environment that are not private. ${closest ? `Did you mean ${closest}?` : SEARCH_ADVICE}`;
}
