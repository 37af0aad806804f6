import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { AjvJsonSchemaValidator } from '@modelcontextprotocol/sdk/validation/ajv';
import type { Client } from '@temporalio/client';
import { type GateControls, getGateControls } from '../../../app/client/gate-client.js';
import { createTicketRepository } from '../../../app/client/ticket-repository.js';
import { createHealthLog } from '../../../app/health/health-log.js';
import { createReplayer } from '../../../app/replay/rerun-process.js';
import { createWebApp } from '../../../app/web/app.js';
import type { AccessList, WebDeps } from '../../../app/web/deps.js';
import { createLastKnownTickets } from '../../../app/web/last-known.js';
import { createOverviewCache } from '../../../app/web/overview-cache.js';
import { createTicketIndex } from '../../../app/web/ticket-index.js';
import type { WebSettings } from '../../../src/config/web.js';
import { viewGate } from '../../../src/domain/fleet/gate.js';
import { EMPTY_GATE } from '../../../src/domain/fleet/state.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { openFolder } from '../../../src/evidence/folder.js';
import type { UnreadableRecord } from '../../../src/evidence/unreadable-record.js';
import { defineService } from '../../../src/subject/definition.js';

const NO_GATE = {
  read: async () => viewGate(EMPTY_GATE, ''),
  listDecisions: async () => [],
} as unknown as GateControls;

export const LOCAL: WebSettings = {
  listen: { host: '127.0.0.1', port: 8470 },
  url: 'http://localhost:8470',
  auth: 'none',
  proxies: [],
  temporalUi: 'http://127.0.0.1:8233',
};

export const PUBLIC: WebSettings = { ...LOCAL, url: 'https://medic.example.com', auth: 'passkey' };

interface TestWebOptions {
  readonly problems?: ReturnType<WebDeps['listProblems']>;
  readonly settings?: WebSettings;
  readonly access?: () => Partial<AccessList>;
  /**
   * The Temporal client. If omitted, the web app can read only archived tickets, and a mock records any attempt to send
   * something to Temporal.
   */
  readonly client?: Client;
  readonly taskQueue?: string;
  readonly subjects?: readonly string[];
  readonly codec?: WebDeps['codec'];
}

interface RequestOptions {
  readonly headers?: Record<string, string>;
  readonly address?: string;
  /** Replaces the scheme and host of the request. */
  readonly base?: string;
}

export type TestWeb = Awaited<ReturnType<ReturnType<typeof withTestWeb>>>;

/**
 * Returns a function that creates the web app in this process, with no socket. Every JSON response of a documented
 * operation is checked against the OpenAPI file.
 */
export function withTestWeb() {
  const homes: string[] = [];
  afterAll(() => {
    for (const home of homes) rmSync(home, { recursive: true, force: true });
  });

  return async ({
    settings = LOCAL,
    access,
    client,
    taskQueue = 'unused',
    codec,
    subjects = ['tikv'],
    problems = [],
  }: TestWebOptions = {}) => {
    const home = mkdtempSync(join(tmpdir(), 'medic-web-'));
    homes.push(home);
    const clock = { aheadMs: 0 };
    const now = () => Date.now() + clock.aheadMs;
    const [objects, archive] = [openFolder(home), createArchive({ home })];
    const repository = createTicketRepository({ client: client ?? null, archive });
    const contacted: string[] = [];
    const warnings: string[] = [];
    const getHandle = (id: string) => {
      contacted.push(id);
      throw new Error('this test has no Temporal');
    };
    const deps: WebDeps = {
      settings,
      codec,
      client: client ?? ({ options: { namespace: 'default' }, workflow: { getHandle } } as unknown as Client),
      taskQueue,
      gate: client ? getGateControls({ client, taskQueue: 'unused' }) : NO_GATE,
      repository,
      archive,
      objects,
      evidence: createFileStore({ home }),
      overview: createOverviewCache(async () => {
        const unreadable: UnreadableRecord[] = [];
        return {
          tickets: await repository.listOpen(undefined, (record) => unreadable.push(record)),
          unreadable,
          dispatchers: [],
        };
      }, Date.now),
      listProblems: () => problems,
      health: createHealthLog({ objects, subjects, secrets: [], now }),
      lastKnown: createLastKnownTickets({ ticket: (id) => repository.ticket(id) }, now),
      index: createTicketIndex(archive),
      replay: createReplayer({ home, configFile: null, client: client ?? null, repository }),
      readAccess: async () => ({ people: [], tokens: [], ...access?.() }),
      secrets: ['a-known-secret-value'],
      warn: (message) => warnings.push(message),
      now,
    };
    const app = await createWebApp(deps);

    async function send(
      path: string,
      init: RequestInit,
      { headers, address = '127.0.0.1', base }: RequestOptions = {},
    ) {
      const request = new Request(`${base ?? settings.url}${path}`, {
        ...init,
        headers: { ...init.headers, ...headers },
      });
      const response = await app.fetch(request, { address });
      const text = await response.text();
      const json = response.headers.get('content-type')?.startsWith('application/json') ? JSON.parse(text) : undefined;
      if (json) expectDocumented(request, response.status, json);
      return { status: response.status, headers: response.headers, text, json, code: json?.error?.code as string };
    }
    const get = (path: string, options?: RequestOptions) => send(path, {}, options);
    const post = (path: string, body: object | string, options?: RequestOptions) =>
      send(
        `/api/v1${path}`,
        {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: typeof body === 'string' ? body : JSON.stringify(body),
        },
        options,
      );
    return { ...deps, home, clock, contacted, warnings, send, get, post };
  };
}

/** Builds a monitor's sample of a service with the given nodes, which are all up. */
export function buildSample(results: readonly object[], nodes: readonly string[] = []) {
  const service = defineService('tikv', [
    {
      name: 'test',
      summary: () => nodes,
      nodes: () => nodes.map((name) => ({ name, role: 'node', parameters: {} })),
      identity: () => [],
      quorum: () => ({
        observedAt: '',
        groups: [],
        members: nodes.map((id) => ({ id, alive: 'yes', impaired: null })),
        gap: null,
      }),
    },
  ]);
  return { service, state: {}, results, at: Date.now(), sampleMs: 5_000 };
}

const validator = new AjvJsonSchemaValidator();
const validators = new Map<string, ReturnType<typeof validator.getValidator>>();

function expectDocumented({ method, url }: Request, status: number, body: unknown): void {
  const { pathname } = new URL(url);
  const { paths, components } = JSON.parse(readFileSync('schemas/openapi.json', 'utf8'));
  const path = Object.keys(paths).find((each) => new RegExp(`^${each.replace(/{\w+}/g, '[^/]+')}$`).test(pathname));
  const success = path && paths[path][method.toLowerCase()]?.responses[200];
  if (status === 200 && !success) return;
  const { schema } = (status === 200 ? success : components.responses.Error).content['application/json'];
  const key = JSON.stringify(schema);
  // Reject undocumented fields in tests. The OpenAPI file itself allows extra fields, for compatibility.
  const strict = (_: string, value: { properties?: object; type?: string }) =>
    value?.type === 'object' && value.properties ? { additionalProperties: false, ...value } : value;
  if (!validators.has(key))
    validators.set(key, validator.getValidator(JSON.parse(JSON.stringify({ ...schema, components }, strict))));
  expect({ pathname, problem: validators.get(key)!(body).errorMessage }).toEqual({ pathname, problem: undefined });
}
