import pLimit from 'p-limit';
import pTimeout from 'p-timeout';
import { describeUnknownSeverities } from '../../src/domain/dispatch/alert-severity.js';
import { MedicError } from '../../src/domain/errors.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { type Inquiry, withInquiry } from '../ask/inquiry.js';
import { type Estate, watchesEstate } from '../config/implicit-subjects.js';
import { loadMedicConfig } from '../config/medic.js';
import { installSignalHandlers } from '../instance/process/signals.js';
import { readRunningSettings } from '../instance/running-settings.js';
import { listAlertSources } from '../intake/list-alerts.js';
import type { Incident } from '../investigate/incidents.js';
import { awaitFindings, markOpenTickets } from '../investigate/open-tickets.js';
import { parseSelector, type Selector } from '../investigate/selector.js';
import { type Survey, survey } from '../investigate/survey.js';
import { type StartServer, withTemporaryServer } from '../investigate/temporary-server.js';
import type { RunnerOptions, RunTicket } from '../investigate/ticket-runner.js';
import { getAuthorName } from './author.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { getSessionBudget } from './instance-budget.js';
import { applyEstateFlags, type EstateFlags } from './investigate-flags.js';
import {
  buildReport,
  describeSurvey,
  type Finding,
  type InvestigationReport,
  printReport,
} from './investigate-report.js';
import { describeReasoner, selectReasoner } from './reasoner.js';
import { printJson, type Screen } from './screen.js';
import { type Session, withSession } from './session.js';

export interface InvestigateOptions extends CliOptions, EstateFlags {
  readonly limit: number;
}

const MAX_CONCURRENT = 3;
const STOP_TIMEOUT_MS = 15_000;

/** Implements `medic investigate`. After Ctrl-C, it still prints and keeps what it has found. */
export async function investigate(
  args: readonly string[],
  options: InvestigateOptions,
  screen: Screen,
): Promise<number> {
  const stop = new AbortController();
  const work = withTemporaryServer({ home: options.home, onProgress: screen.err }, (startServer) =>
    explain(args, options, { screen, signal: stop.signal, startServer }),
  );
  const ignoreSignals = installSignalHandlers({
    async onSignal() {
      screen.err('stopping, and keeping what was found (press Ctrl-C again to force)');
      stop.abort();
      await pTimeout(work, { milliseconds: STOP_TIMEOUT_MS });
    },
  });
  // After a signal, its handler ends the process with the signal's exit code.
  return work.finally(() => (stop.signal.aborted ? new Promise(() => {}) : ignoreSignals()));
}

interface Command {
  readonly screen: Screen;
  readonly signal: AbortSignal;
  readonly startServer: StartServer;
}

async function explain(args: readonly string[], options: InvestigateOptions, command: Command) {
  const { screen, startServer } = command;
  const { home } = options;
  const selector = parseSelector(args);
  // A question always gets a ticket, so Temporal starts while the services are read. `findCauses` reports a failure.
  const mayBeQuestion = selector.words.length > 1;
  if (mayBeQuestion) startServer().catch(() => {});
  const configFile = resolveConfigFile(options.config);
  const config = await applyEstateFlags(options, configFile, screen.err);
  const running = await readRunningSettings(home);
  if (!running && !watchesEstate(config ?? (await loadMedicConfig(configFile))))
    throw new MedicError('MEDIC_USAGE', 'Medic does not know where your alerts are', 'Add `--prometheus URL`.');
  for (const warning of config?.warnings ?? []) screen.err(`warning: ${warning}`);
  const choice = await selectReasoner(options);
  return withSession({ home }, (session) => {
    const budget = choice.reasoner.kind === 'claude' && getSessionBudget(session, { home, claude: choice.claude });
    const thinking = budget ? { ...choice, budget } : undefined;
    const isWatched = running !== null && (!config || sharesAlerts(config, running));
    return withInquiry(
      { home, configFile, config, thinking, keepsEvidence: true, warn: screen.err },
      async (inquiry) => {
        const search = { inquiry, session, limit: options.limit, ...command };
        const print = options.json ? screen.err : screen.out;
        const surveying = findIncidents(selector, isWatched, search).then((found) => {
          if (!found.question) print(describeSurvey(found, args));
          if (found.incidents.length > 0) screen.err(`reasoner: ${describeReasoner(choice, process.env)}`);
          return found;
        });
        const findings = await findCauses(surveying, mayBeQuestion, search);
        const found = await surveying;
        const report = buildReport(found, findings);
        if (options.json) printJson(screen, 'investigation', report);
        else printReport(report, { home, isQuestion: Boolean(found.question) }, screen);
        // A matching alert that is not part of the answer may still be what the person is asking about.
        if (found.question && Object.values(found.skipped).some(Boolean)) print(describeSurvey(found, args));
        return chooseExitCode(report);
      },
    );
  });
}

function chooseExitCode({ unreadable, incomplete, incidents }: InvestigationReport): number {
  if (unreadable.length > 0) return EXIT.connection;
  if (incidents.some(({ alerts, hasCause }) => alerts.length > 0 || hasCause)) return EXIT.findings;
  return incomplete.length > 0 ? EXIT.connection : EXIT.ok;
}

/** Another Prometheus can have alerts and hosts of the same names, so their tickets must not be mixed up. */
function sharesAlerts(one: Estate, other: Estate): boolean {
  const listUrls = (estate: Estate) =>
    [estate.tools?.prometheus, ...listAlertSources(estate).map(({ tool }) => tool)].flatMap((tool) => tool?.url ?? []);
  return listUrls(one).some((url) => listUrls(other).includes(url));
}

async function findIncidents(selector: Selector, isWatched: boolean, { inquiry, session, screen }: Search) {
  const sources = listAlertSources(inquiry.settings);
  for (const { kind, tool } of sources)
    screen.err(`reading the alerts at ${tool.url}${kind === 'prometheus' ? ' (no Alertmanager, so no silences)' : ''}`);
  const found = await survey(inquiry, sources, selector);
  for (const why of [...found.unreadable, ...found.incomplete, ...found.sourceNotes]) screen.err(`warning: ${why}`);
  const unrated = describeUnknownSeverities(
    found.incidents.flatMap(({ alerts }) => alerts),
    inquiry.settings.severities,
  );
  if (unrated) screen.err(`warning: ${unrated}`);
  // An open ticket has not been asked the person's question.
  if (!isWatched || found.question) return found;
  return { ...found, incidents: await markOpenTickets(found.incidents, session.repository) };
}

interface Search extends Command, Pick<InvestigateOptions, 'limit'> {
  readonly inquiry: Inquiry;
  readonly session: Session;
}

const listFresh = ({ incidents }: Survey, { limit }: Search) =>
  incidents.filter((one) => !one.openTicket).slice(0, limit);

/** Needs Temporal only if some incident has no open ticket. With `startsEarly`, it does not wait to find that out. */
async function findCauses(
  surveying: Promise<Survey>,
  startsEarly: boolean,
  search: Search,
): Promise<readonly Finding[]> {
  const { inquiry, screen, signal, startServer } = search;
  const onEvent: RunnerOptions['onEvent'] = (id, event) => {
    const text = event.type === 'filed' ? event.violations[0]?.message : event.type === 'thought' && event.next;
    if (text) screen.err(toOneLine(`${id}: ${text.replace(/^hand off to a person.*/s, 'done')}`, 120));
  };
  const collect = async (run?: RunTicket) => collectFindings(await surveying, search, run);
  async function runTickets() {
    const { withTicketRunner } = await import('../investigate/ticket-runner.js');
    return withTicketRunner(inquiry, { startServer, onEvent, onProgress: screen.err, signal }, collect);
  }
  const early = startsEarly ? runTickets() : undefined;
  await Promise.allSettled([surveying, early]);
  const needsTemporal = listFresh(await surveying, search).length > 0 && !signal.aborted;
  return needsTemporal ? (early ?? runTickets()) : (early?.catch(() => collect()) ?? collect());
}

function collectFindings(found: Survey, search: Search, run?: RunTicket): Promise<readonly Finding[]> {
  const { session, screen, signal } = search;
  const fresh = listFresh(found, search);
  const turns = pLimit(MAX_CONCURRENT);
  async function find(incident: Incident): Promise<Finding> {
    const id = incident.openTicket;
    if (id) screen.err(`${id} is already open, so its findings are used`);
    if (id) return { incident, ticket: await awaitFindings(id, session.repository, signal) };
    return {
      incident,
      ticket:
        run && fresh.includes(incident)
          ? await turns(() =>
              signal.aborted ? null : run(incident, { by: getAuthorName(undefined), question: found.question }),
            )
          : null,
    };
  }
  return Promise.all(found.incidents.map(find));
}
