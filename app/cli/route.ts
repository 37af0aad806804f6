import { applyDeployRules, type ParsedEvent } from '../../src/agents/events/parsed-event.js';
import { readEvents } from '../../src/agents/events/read-event.js';
import { readInputFiles } from '../../src/agents/read-input-files.js';
import { listMeasurableDeploys } from '../../src/config/measured-deploys.js';
import { toCanonicalJson } from '../../src/domain/canonical.js';
import { type AgentMatch, matchAgents, type Route, routeEvent } from '../../src/domain/dispatch/route.js';
import { loadAgents } from '../agents/agents.js';
import { loadMedicConfig } from '../config/medic.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

interface RouteExplanation extends Route {
  readonly file: string;
  /** Source and kind of the event, such as `file junit`, or `-` if no action is needed. */
  readonly event: string;
  readonly claims: readonly AgentMatch[];
}

/** Shows which agent would get a file, and why, but runs nothing. Exits with 3 if a person must decide. */
export async function explainRoute(
  files: readonly string[],
  { json, config }: { readonly json?: boolean; readonly config?: string },
  screen: Screen,
): Promise<number> {
  const [agents, medic] = await Promise.all([loadAgents(), loadMedicConfig(resolveConfigFile(config))]);
  const deploys = listMeasurableDeploys(medic);
  // Read one file at a time, so that its name does not depend on the other arguments. Given several files,
  // `readInputFiles` names them relative to their common folder.
  const inputFiles = (await Promise.all(files.map((file) => readInputFiles([file])))).flat();
  for (const { name, unread } of inputFiles) if (unread) screen.err(`could not read: ${name}: ${unread}`);
  const material = inputFiles.filter(({ unread }) => !unread);
  const routes = material.flatMap((file) => {
    const explanations = readEvents(file).map((seen) =>
      buildExplanation(file.name, applyDeployRules(seen, deploys), agents),
    );
    // Alerts with the same name have the same route, so list each distinct route once.
    return [...new Map(explanations.map((route) => [toCanonicalJson(route), route])).values()];
  });
  if (json) printJson(screen, 'routes', routes);
  else
    printTable(screen, {
      heads: ['FILE', 'EVENT', 'ROUTED TO', 'REASON'],
      rows: routes.map(({ file, event, agent, because, claims }) => [
        ...[file, event, describeRecipient(event, agent)],
        [because, ...(agent === null ? claims.map((claim) => `${claim.agent}: ${claim.why}`) : [])].join('; '),
      ]),
      cut: ['FILE'],
    });
  return routes.some(({ event, agent }) => describeRecipient(event, agent) === PERSON_LABEL) ? EXIT.findings : EXIT.ok;
}

const PERSON_LABEL = 'a person';
const NO_EVENT = '-';

const describeRecipient = (event: string, agent: string | null): string =>
  event === NO_EVENT ? 'nobody' : (agent ?? PERSON_LABEL);

function buildExplanation(file: string, seen: ParsedEvent, agents: Parameters<typeof routeEvent>[1]): RouteExplanation {
  if ('quiet' in seen) return { file, event: NO_EVENT, agent: null, because: seen.quiet, claims: [] };
  const { event } = seen;
  return {
    file,
    event: `${event.from} ${event.kind}`,
    ...routeEvent(event, agents),
    claims: matchAgents(event, agents),
  };
}
