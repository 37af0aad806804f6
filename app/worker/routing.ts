import pLimit from 'p-limit';
import { alertToEvent, interpretAlert } from '../../src/agents/events/alertmanager.js';
import { parseGithubWebhook } from '../../src/agents/events/github.js';
import { parsePagerdutyWebhook } from '../../src/agents/events/pagerduty.js';
import { applyDeployRules, type ParsedEvent } from '../../src/agents/events/parsed-event.js';
import { interpretFile } from '../../src/agents/events/read-event.js';
import type { InputFile } from '../../src/agents/input-file.js';
import { getAgentAnalyzer } from '../../src/agents/tools.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import type { DeployRule } from '../../src/domain/agents/deploy-rule.js';
import type { Alert, GroupedAlerts } from '../../src/domain/dispatch/alert.js';
import { routeEvent } from '../../src/domain/dispatch/route.js';
import type { TicketId } from '../../src/domain/ids.js';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import type { AgentRunRequest } from '../agents/agent-run.js';
import type { IntakeMessage } from '../intake/intake-message.js';

/** The routing result that is returned to the sender. */
export interface RoutingResult {
  readonly ticket?: TicketId;
  readonly because: string;
}

export interface RoutingDeps extends KnownSecrets {
  /** Loads the agents. Called again for each incoming message. */
  readonly agents: () => Promise<readonly Agent[]>;
  readonly start: (asked: AgentRunRequest) => Promise<TicketId>;
  readonly hasEnded: (ticket: TicketId) => Promise<boolean>;
  /** Maps each topic to its ticket. */
  readonly tickets: SubjectStateStore;
  /**
   * Adds a CI run to its workflow's history and returns all known runs. Returns `null` if the message describes no run.
   */
  readonly recordBuild: (payload: unknown) => Promise<InputFile | null>;
  /** Loads the rules by which deploys are measured. Also called again for each message. */
  readonly loadDeployRules: () => Promise<readonly DeployRule[]>;
  /** Passes an alert on to the handler for service alerts. */
  readonly report: (alert: Alert) => Promise<GroupedAlerts['ignored']>;
  readonly now: () => number;
}

/** Maximum number of tickets remembered. The oldest are dropped first. */
const MAX_TRACKED_TICKETS = 500;

/**
 * Routes incoming messages one at a time. Each goes to the agent that declares it, or to an operator along with the
 * reason.
 */
export function createRouting(deps: RoutingDeps): (letter: IntakeMessage) => Promise<RoutingResult> {
  const oneByOne = pLimit(1);
  let started: readonly number[] = [];
  const start: RoutingDeps['start'] = (runRequest) => {
    started = [...started, deps.now()];
    return deps.start(runRequest);
  };
  const isStorm = () => {
    started = started.filter((at) => deps.now() - at < HOUR_MS);
    return started.length >= MAX_TICKETS_PER_HOUR;
  };
  return (intakeMessage) => oneByOne(() => deliver({ ...deps, start, isStorm }, intakeMessage));
}

/**
 * Maximum number of agent tickets per hour. A thousand branches can fail at once, which is too many tickets to read.
 */
const MAX_TICKETS_PER_HOUR = 50;
const HOUR_MS = 3_600_000;

const STORM_ROUTE: Pick<RoutedMessage, 'agent' | 'because'> & { readonly about: string } = {
  agent: null,
  about: 'storm',
  because: `more than ${MAX_TICKETS_PER_HOUR} agent tickets in one hour: no more will be opened for now; check the system that sends these events`,
};

type Deps = RoutingDeps & { readonly isStorm: () => boolean };

async function deliver(deps: Deps, intakeMessage: IntakeMessage): Promise<RoutingResult> {
  const json = maskSecrets(parseJsonOrUndefined(intakeMessage.text), deps);
  const { seen: told, alert } = parseMessage(intakeMessage, json);
  const seen = applyDeployRules(told, await deps.loadDeployRules());
  const builds = intakeMessage.from === 'github' ? await deps.recordBuild(json) : null;
  if ('quiet' in seen) {
    if (alert) await deps.report(alert);
    return { because: seen.quiet };
  }
  const { agent: name, because } = routeEvent(seen.event, await deps.agents());
  const unknown = alert && name !== null && !getAgentAnalyzer(name) ? await deps.report(alert) : null;
  if (unknown?.length === 0) return { because };
  const reason = unknown?.map(({ why }) => why).join('; ') ?? because;
  const isTaken = name !== null && getAgentAnalyzer(name) !== undefined;
  const inputFiles = [builds ?? { name: intakeMessage.name, text: intakeMessage.text }];
  return startOnce(deps, { seen, material: inputFiles, agent: isTaken ? name : null, because: reason });
}

/**
 * Selects the alerts that go to the handler for service alerts. That handler groups them, so an alert storm becomes one
 * ticket.
 */
export const filterServiceAlerts = (alerts: readonly Alert[], agents: readonly Agent[]): readonly Alert[] =>
  alerts.filter((alert) => {
    const { agent } = routeEvent(alertToEvent(alert), agents);
    return agent !== null && !getAgentAnalyzer(agent);
  });

interface RoutedMessage {
  readonly seen: Extract<ParsedEvent, { event: unknown }>;
  readonly material: readonly InputFile[];
  /** `null` if the message goes to an operator. */
  readonly agent: string | null;
  readonly because: string;
}

/** Opens a ticket unless one on the same topic is still open. */
async function startOnce(deps: Deps, { seen, material, ...work }: RoutedMessage): Promise<RoutingResult> {
  const known = ((await deps.tickets.read()) ?? {}) as Record<string, TicketId>;
  const openAbout = async (about: string): Promise<RoutingResult | null> => {
    const ticket = known[about];
    if (!ticket || (await deps.hasEnded(ticket))) return null;
    return { ticket, because: `${ticket} is already open for this event` };
  };
  const own = await openAbout(seen.about);
  if (own) return own;
  const { about, agent: name, because } = deps.isStorm() ? STORM_ROUTE : { ...work, about: seen.about };
  const open = await openAbout(about);
  if (open) return open;
  const agent = (await deps.agents()).find((one) => one.name === name);
  const ticket = await deps.start({
    agent: agent ?? ROUTER_AGENT,
    material,
    title: seen.event.title,
    askedBy: null,
    ...(agent ? {} : { unrouted: because }),
  });
  const { [about]: _, ...others } = known;
  await deps.tickets.write(
    Object.fromEntries([...Object.entries(others), [about, ticket]].slice(-MAX_TRACKED_TICKETS)),
  );
  return { ticket, because };
}

/** Placeholder agent for tickets that are waiting for an operator to route them. */
const ROUTER_AGENT: AgentRunRequest['agent'] = {
  name: 'router',
  limits: { turns: 0, looks: 0, acts: 0, tokens: 0, usd: 0, wallMs: 0 },
};

function parseMessage(
  { from, name, text }: IntakeMessage,
  json: unknown,
): { readonly seen: ParsedEvent; readonly alert: Alert | null } {
  if (from === 'pagerduty')
    return parsePagerdutyWebhook(json) ?? { seen: { quiet: 'the message is not a PagerDuty v3 webhook' }, alert: null };
  if (from === 'alertmanager') return { seen: interpretAlert(json as Alert), alert: null };
  const seen = from === 'github' ? parseGithubWebhook(json, name) : interpretFile({ name, text });
  return { seen: seen ?? { quiet: 'the message is not a GitHub webhook' }, alert: null };
}
