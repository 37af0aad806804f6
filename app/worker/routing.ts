import pLimit from 'p-limit';
import { alertToEvent, interpretAlert } from '../../src/agents/events/alertmanager.js';
import { parseGithubWebhook } from '../../src/agents/events/github.js';
import { parsePagerdutyWebhook } from '../../src/agents/events/pagerduty.js';
import { applyDeployRules, type ParsedEvent } from '../../src/agents/events/parsed-event.js';
import { interpretFile } from '../../src/agents/events/read-event.js';
import type { InputFile } from '../../src/agents/input-file.js';
import { isFileAgent } from '../../src/config/agent.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import type { DeployRule } from '../../src/domain/agents/deploy-rule.js';
import type { Alert, GroupedAlerts } from '../../src/domain/dispatch/alert.js';
import { getAlertName } from '../../src/domain/dispatch/alert-labels.js';
import { routeEvent } from '../../src/domain/dispatch/route.js';
import type { TicketId } from '../../src/domain/ids.js';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import type { AgentRunRequest } from '../agents/agent-run.js';
import type { IntakeMessage } from '../intake/intake-message.js';

export interface RoutingResult {
  readonly ticket?: TicketId;
  readonly because: string;
}

export interface RoutingDeps extends KnownSecrets {
  /** Loads the agents. Called again for each incoming message. */
  readonly agents: () => Promise<readonly Agent[]>;
  readonly start: (asked: AgentRunRequest) => Promise<TicketId>;
  readonly hasEnded: (ticket: TicketId) => Promise<boolean>;
  readonly close: (ticket: TicketId) => Promise<void>;
  /** Persistent map from each topic to its ticket. A topic is a key that identifies what a message is about. */
  readonly tickets: SubjectStateStore;
  /** Records a CI run and returns all known runs of its workflow, or `null` if the message describes no run. */
  readonly recordBuild: (payload: unknown) => Promise<InputFile | null>;
  /** Loads the rules for measuring deploys. Called again for each incoming message. */
  readonly loadDeployRules: () => Promise<readonly DeployRule[]>;
  /** Passes an alert on as a symptom of whatever it is about, and says if it was ignored. */
  readonly report: (alert: Alert) => Promise<Omit<GroupedAlerts, 'reports'>>;
  readonly now: () => number;
}

export interface Routing {
  deliver(message: IntakeMessage): Promise<RoutingResult>;
  /** Earlier versions gave an alert of no service a `router` ticket. This closes those whose alert has resolved. */
  closeRouterTickets(alerts: readonly Alert[]): Promise<readonly (RoutingResult & { readonly alert: string })[]>;
}

/** Maximum number of entries in the map from topics to tickets. The oldest are dropped first. */
const MAX_TRACKED_TICKETS = 500;

/** Routes one message at a time, to the agent that matches it, or else to an operator with the reason. */
export function createRouting(deps: RoutingDeps): Routing {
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
  const limited = { ...deps, start, isStorm };
  return {
    deliver: (message) => oneByOne(() => deliver(limited, message)),
    closeRouterTickets: (alerts) => closeRouterTickets(limited, alerts),
  };
}

/** Without a limit, CI failures on a thousand branches would open a thousand tickets. */
const MAX_TICKETS_PER_HOUR = 50;
const HOUR_MS = 3_600_000;

const STORM_ROUTE: Pick<RoutedMessage, 'about' | 'agent' | 'because'> = {
  agent: null,
  about: 'storm',
  because: `more than ${MAX_TICKETS_PER_HOUR} tickets for incoming events in one hour: no more will be opened for now; check the system that sends these events`,
};

type Deps = RoutingDeps & { readonly isStorm: () => boolean };

async function deliver(deps: Deps, intakeMessage: IntakeMessage): Promise<RoutingResult> {
  const json = maskSecrets(parseJsonOrUndefined(intakeMessage.text), deps);
  const { seen: parsed, alert } = parseMessage(intakeMessage, json);
  const seen = applyDeployRules(parsed, await deps.loadDeployRules());
  const builds = intakeMessage.from === 'github' ? await deps.recordBuild(json) : null;
  if ('quiet' in seen) {
    const result = alert && (await deliverAlert(deps, alert));
    return result?.ticket ? result : { because: seen.quiet };
  }
  const { agent: name, because } = routeEvent(seen.event, await deps.agents());
  if (alert && name !== null && !isFileAgent(name)) return (await deliverAlert(deps, alert)) ?? { because };
  // The change log takes this event, so no one needs to route it.
  if (name === null && seen.event.from === 'github' && seen.event.kind === 'deployment')
    return { because: 'a new deployment needs no action' };
  const isTaken = name !== null && isFileAgent(name);
  const inputFiles = [builds ?? { name: intakeMessage.name, text: intakeMessage.text }];
  const { about, event } = seen;
  return startOnce(deps, { about, title: event.title, material: inputFiles, agent: isTaken ? name : null, because });
}

/** Returns `null` if the alert was only passed on as a symptom. */
async function deliverAlert(deps: Deps, alert: Alert): Promise<RoutingResult | null> {
  const { ignored } = await deps.report(alert);
  const [closed] = await closeRouterTickets(deps, [alert]);
  return closed ?? (ignored[0] ? { because: ignored[0].why } : null);
}

async function closeRouterTickets(deps: Deps, alerts: readonly Alert[]): ReturnType<Routing['closeRouterTickets']> {
  const resolved = alerts.filter(({ status }) => status === 'resolved');
  const tickets = resolved.length > 0 ? await readTickets(deps) : {};
  const closed = [];
  for (const alert of resolved) {
    const ticket = tickets[`unmatched ${alert.key}`];
    if (!ticket || (await deps.hasEnded(ticket))) continue;
    await deps.close(ticket);
    closed.push({ alert: getAlertName(alert), ticket, because: `the alert is resolved, so ${ticket} was closed` });
  }
  return closed;
}

/** Leaves out alerts for agents that analyse files. The rest are grouped later, so a storm is one ticket. */
export const filterServiceAlerts = (alerts: readonly Alert[], agents: readonly Agent[]): readonly Alert[] =>
  alerts.filter((alert) => {
    const { agent } = routeEvent(alertToEvent(alert), agents);
    return agent !== null && !isFileAgent(agent);
  });

interface RoutedMessage extends Pick<AgentRunRequest, 'title' | 'material'> {
  /** The message's topic. Messages with the same topic share a ticket. */
  readonly about: string;
  /** Name of the agent that handles the message, or `null` if it goes to an operator. */
  readonly agent: string | null;
  readonly because: string;
}

/** Opens a ticket unless one on the same topic is still open. */
async function startOnce(deps: Deps, { title, material, ...route }: RoutedMessage): Promise<RoutingResult> {
  const { about, agent: name, because } = deps.isStorm() ? STORM_ROUTE : route;
  for (const topic of new Set([route.about, about])) {
    const open = await findOpenTicket(deps, topic);
    if (open) return { ticket: open, because: `${open} is already open for this event` };
  }
  const agent = name === null ? undefined : (await deps.agents()).find((one) => one.name === name);
  const ticket = await deps.start({
    agent: agent ?? ROUTER_AGENT,
    material,
    title,
    askedBy: null,
    ...(agent ? {} : { unrouted: because }),
  });
  const { [about]: _, ...others } = await readTickets(deps);
  await deps.tickets.write(
    Object.fromEntries([...Object.entries(others), [about, ticket]].slice(-MAX_TRACKED_TICKETS)),
  );
  return { ticket, because };
}

const readTickets = async ({ tickets }: Deps) => ((await tickets.read()) ?? {}) as Record<string, TicketId>;

async function findOpenTicket(deps: Deps, about: string): Promise<TicketId | null> {
  const ticket = (await readTickets(deps))[about];
  return ticket && !(await deps.hasEnded(ticket)) ? ticket : null;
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
