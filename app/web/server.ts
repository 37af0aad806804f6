import { stat } from 'node:fs/promises';
import type { SubjectContext, SubjectContexts } from '../../activities/subject-context.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import { serve } from '../../src/util/http-server.js';
import { readDispatchersWithHolds } from '../client/dispatcher-states.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { loadMedicConfig } from '../config/medic.js';
import { createWebApp } from './app.js';
import { createCheckHistory } from './check-history.js';
import type { AccessList, WebDeps } from './deps.js';
import { createOverviewCache, MAX_OVERVIEW_AGE_MS } from './overview-cache.js';
import { createSubjectStates } from './subject-states.js';

export interface WebOptions
  extends Pick<WebDeps, 'settings' | 'client' | 'archive' | 'evidence' | 'secrets' | 'codec' | 'warn' | 'now'> {
  readonly home: string;
  readonly configFile: string | null;
  readonly subjectContexts: SubjectContexts;
}

export interface RunningWeb {
  /** The monitor must use these wrapped contexts, so that each health sample also reaches the web page. */
  readonly subjectContexts: SubjectContexts;
  close(): Promise<void>;
}

const LIST_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 15_000;

/** Serves the web page and the API from a worker. Throws `MEDIC_PORT_TAKEN`. */
export async function startWeb({ home, configFile, subjectContexts, ...given }: WebOptions): Promise<RunningWeb> {
  const { settings, client, archive, warn, now } = given;
  const objects = openHomeStore(home);
  const repository = createTicketRepository({ client, archive });
  const fetchLists = async () => {
    const unreadable: UnreadableRecord[] = [];
    const [tickets, dispatchers] = await Promise.all([
      repository.listOpen(undefined, (record) => unreadable.push(record)),
      readDispatchersWithHolds(client),
    ]);
    return { tickets, unreadable, dispatchers };
  };
  const deps: WebDeps = {
    ...given,
    objects,
    repository,
    overview: createOverviewCache(() => client.withDeadline(Date.now() + LIST_TIMEOUT_MS, fetchLists), now),
    subjects: createSubjectStates([...subjectContexts.keys()].sort()),
    history: createCheckHistory(objects),
    readAccess: createAccessReader(configFile),
  };
  const listening = await serve(await createWebApp(deps), {
    ...settings.listen,
    description: `port ${settings.listen.port} of the web page`,
    timeouts: {
      requestTimeout: REQUEST_TIMEOUT_MS,
      headersTimeout: REQUEST_TIMEOUT_MS,
      connectionsCheckingInterval: 5_000,
    },
  });
  const saveHistory = () => deps.history.save().catch((error) => warn(`the check history was not saved: ${error}`));
  const upkeep = setInterval(() => {
    void saveHistory();
    // Ignore a failed background refresh. The error is reported when a request needs the overview.
    deps.overview.refresh().catch(() => undefined);
  }, MAX_OVERVIEW_AGE_MS / 2);
  return {
    subjectContexts: new Map([...subjectContexts].map(([name, context]) => [name, recordSamples(context, deps)])),
    async close() {
      clearInterval(upkeep);
      await Promise.all([listening.close(), saveHistory()]);
    },
  };
}

function recordSamples(context: SubjectContext, { subjects, history, now }: WebDeps): SubjectContext {
  const { subject, watch } = context;
  return {
    ...context,
    onSample(state, results) {
      context.onSample?.(state, results);
      const sample = { at: now(), sampleMs: watch.sampleMs, results };
      subjects.record(subject.name, { ...sample, summarise: () => subject.summary(state) });
      history.record(subject.name, sample);
    },
  };
}

/** Returns a function that reads the current people and tokens. It parses medic.yaml again whenever the file changes. */
export function createAccessReader(file: string | null): () => Promise<AccessList> {
  let cached: { readonly version: string; readonly access: AccessList } | undefined;
  return async () => {
    const info = file === null ? null : await stat(file, { bigint: true }).catch(() => null);
    const version = `${info?.ino} ${info?.size} ${info?.ctimeNs}`;
    if (cached?.version === version) return cached.access;
    const { authority, web } = await loadMedicConfig(file);
    cached = { version, access: { people: authority.people, tokens: web?.tokens ?? [] } };
    return cached.access;
  };
}
