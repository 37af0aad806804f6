import type { Agent } from '../agents/agent.js';
import type { Event, Trigger } from './event.js';

/** The agent that receives an event. `agent` is `null` if a person has to decide. */
export interface Route {
  readonly agent: string | null;
  readonly because: string;
}

export interface AgentMatch {
  readonly agent: string;
  /** Number of conditions in the agent's most specific matching trigger, or `null` if none matches. */
  readonly asks: number | null;
  readonly why: string;
}

type RoutableAgent = Pick<Agent, 'name' | 'triggers'>;

/** The most specific matching trigger wins. A tie, or no match at all, is left to a person. */
export function routeEvent(event: Event, agents: readonly RoutableAgent[]): Route {
  const fitting = matchAgents(event, agents).filter(({ asks }) => asks !== null);
  const maxSpecificity = Math.max(...fitting.map(({ asks }) => asks ?? 0));
  const [first, ...others] = fitting.filter(({ asks }) => asks === maxSpecificity);
  if (!first) return { agent: null, because: `no agent has a trigger for ${describeRoutedEvent(event)}` };
  if (others.length === 0) return { agent: first.agent, because: first.why };
  const names = [first, ...others].map(({ agent }) => agent).join(' and ');
  return { agent: null, because: `${names} match ${describeRoutedEvent(event)} equally well` };
}

export const matchAgents = (event: Event, agents: readonly RoutableAgent[]): readonly AgentMatch[] =>
  agents.map(({ name, triggers = [] }) => {
    const best = triggers
      .filter((trigger) => getMismatchReason(trigger, event) === null)
      .sort((a, b) => countConditions(b) - countConditions(a))[0];
    if (best)
      return { agent: name, asks: countConditions(best), why: `the agent has a trigger for ${describeTrigger(best)}` };
    const nearest = triggers.find(({ from }) => from === event.from);
    return {
      agent: name,
      asks: null,
      why: nearest ? (getMismatchReason(nearest, event) ?? '') : `the agent has no trigger for ${event.from} events`,
    };
  });

const countConditions = ({ kind, when = {} }: Trigger): number => (kind ? 1 : 0) + Object.keys(when).length;

function getMismatchReason({ from, kind, when = {} }: Trigger, event: Event): string | null {
  if (from !== event.from) return `the event is from ${event.from}, not ${from}`;
  if (kind && !includesIgnoringCase(kind, event.kind))
    return `the agent's trigger accepts ${kind.join(', ')}, not ${event.kind}`;
  for (const [field, values] of Object.entries(when)) {
    const given = event.fields[field];
    if (given === undefined || !includesIgnoringCase(values, given))
      return `the agent's trigger requires ${field} to be ${values.join(' or ')}, but the event has ${given ?? 'none'}`;
  }
  return null;
}

const includesIgnoringCase = (values: readonly string[], given: string): boolean =>
  values.some((value) => value.toLowerCase() === given.toLowerCase());

const describeRoutedEvent = ({ from, kind }: Event): string => `${from} ${kind}`;

/** Describes a trigger, such as `file junit or test-log` or `github workflow_run with conclusion failure`. */
export function describeTrigger({ from, kind = [], when = {} }: Trigger): string {
  const fields = Object.entries(when).map(([name, values]) => `${name} ${values.join(' or ')}`);
  return [from, kind.join(' or '), fields.length > 0 ? `with ${fields.join(', ')}` : ''].filter(Boolean).join(' ');
}
