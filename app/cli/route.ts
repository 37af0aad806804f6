import { readEvents } from '../../src/agents/events/read-event.js';
import { heldAgainst, type Seen } from '../../src/agents/events/seen.js';
import { readMaterial } from '../../src/agents/read-material.js';
import { measuredDeploys } from '../../src/config/measured-deploys.js';
import { canonical } from '../../src/domain/canonical.js';
import { type Claim, matchAgents, type Route, routeEvent } from '../../src/domain/dispatch/route.js';
import { loadAgents } from '../agents/agents.js';
import { loadMedic } from '../config/medic.js';
import { configFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

interface Explained extends Route {
  readonly file: string;
  /** Source and kind of the event, such as `file junit`, or `-` if no action is needed. */
  readonly event: string;
  readonly claims: readonly Claim[];
}

/**
 * Implements `medic route --explain FILE...`. Shows which agent would receive a file or a saved webhook, and why,
 * without running anything. Exits with 3 if a person would have to decide.
 */
export async function explainRoute(
  files: readonly string[],
  { json, config }: { readonly json?: boolean; readonly config?: string },
  screen: Screen,
): Promise<number> {
  const [agents, medic] = await Promise.all([loadAgents(), loadMedic(configFile(config))]);
  const deploys = measuredDeploys(medic);
  const { material, gaps } = await readMaterial(files);
  for (const gap of gaps) screen.err(`not read: ${gap}`);
  const routes = material.flatMap((file) => {
    const told = readEvents(file).map((seen) => explained(file.name, heldAgainst(seen, deploys), agents));
    // Alerts with the same name have the same route, so list it once.
    return [...new Map(told.map((route) => [canonical(route), route])).values()];
  });
  if (json) printJson(screen, 'routes', routes);
  else
    printTable(screen, {
      heads: ['FILE', 'EVENT', 'GOES TO', 'BECAUSE'],
      rows: routes.map(({ file, event, agent, because, claims }) => [
        ...[file, event, goesTo(event, agent)],
        [because, ...(agent === null ? claims.map((claim) => `${claim.agent}: ${claim.why}`) : [])].join('; '),
      ]),
      cut: ['FILE'],
    });
  return routes.some(({ event, agent }) => goesTo(event, agent) === PERSON) ? EXIT.findings : EXIT.ok;
}

const PERSON = 'a person';
const NOBODY = '-';

const goesTo = (event: string, agent: string | null): string => (event === NOBODY ? 'nobody' : (agent ?? PERSON));

function explained(file: string, seen: Seen, agents: Parameters<typeof routeEvent>[1]): Explained {
  if ('quiet' in seen) return { file, event: NOBODY, agent: null, because: seen.quiet, claims: [] };
  const { event } = seen;
  return { file, event: `${event.from} ${event.kind}`, ...routeEvent(event, agents), claims: matchAgents(event, agents) };
}
