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
  const work = explain(args, options, screen, stop.signal);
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

async function explain(args: readonly string[], options: InvestigateOptions, screen: Screen, signal: AbortSignal) {
  const { home } = options;
  const selector = parseSelector(args);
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
        const search = { inquiry, session, limit: options.limit, screen, signal };
        const found = await findIncidents(selector, isWatched, search);
        const print = options.json ? screen.err : screen.out;
        if (!found.question) print(describeSurvey(found, args));
        if (found.incidents.length > 0) screen.err(`reasoner: ${describeReasoner(choice, process.env)}`);
        const report = buildReport(found, await findCauses(found, search));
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

interface Search extends Pick<InvestigateOptions, 'limit'> {
  readonly inquiry: Inquiry;
  readonly session: Session;
  readonly screen: Screen;
  readonly signal: AbortSignal;
}

/** Starts Temporal only if some incident has no open ticket. */
async function findCauses({ incidents, question }: Survey, search: Search): Promise<readonly Finding[]> {
  const { inquiry, session, limit, screen, signal } = search;
  const fresh = incidents.filter((one) => !one.openTicket).slice(0, limit);
  const turns = pLimit(MAX_CONCURRENT);
  async function find(incident: Incident, run?: RunTicket): Promise<Finding> {
    const id = incident.openTicket;
    if (id) screen.err(`${id} is already open, so its findings are used`);
    if (id) return { incident, ticket: await awaitFindings(id, session.repository, signal) };
    return {
      incident,
      ticket: run && fresh.includes(incident) ? await turns(() => (signal.aborted ? null : run(incident))) : null,
    };
  }
  const findAll = (run?: RunTicket) => Promise.all(incidents.map((incident) => find(incident, run)));
  if (fresh.length === 0 || signal.aborted) return findAll();
  const onEvent: RunnerOptions['onEvent'] = (id, event) => {
    const text = event.type === 'filed' ? event.violations[0]?.message : event.type === 'thought' && event.next;
    if (text) screen.err(toOneLine(`${id}: ${text.replace(/^hand off to a person.*/s, 'done')}`, 120));
  };
  const asked = { by: getAuthorName(undefined), question };
  const { withTicketRunner } = await import('../investigate/ticket-runner.js');
  return withTicketRunner(inquiry, { asked, onEvent, onProgress: screen.err, signal }, findAll);
}
