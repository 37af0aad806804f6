import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import type * as z from 'zod';
import { type IntakeOptions, startIntake } from '../../app/intake/server.js';
import { createWebApp } from '../../app/web/app.js';
import type { WebDeps } from '../../app/web/deps.js';
import { startTelemetryServer, type TelemetryServerOptions } from '../../src/telemetry/server.js';
import { PROJECT_ROOT } from './fixtures.js';
import { listSchemaKeys } from './schema-keys.js';

type Schema = z.core.JSONSchema.JSONSchema;
type Content = { readonly content?: Record<string, { readonly schema: Schema }> };

interface OpenApi {
  readonly paths: Record<
    string,
    Record<string, { parameters?: { name: string }[]; requestBody?: Content; responses: Record<string, Content> }>
  >;
  readonly components: { readonly schemas: Record<string, Schema> };
}

/** Lists the pages, assets, API operations and codec endpoints of the web server, such as `GET /archive`. */
export async function listWebRoutes(): Promise<string[]> {
  const settings = { listen: { host: '127.0.0.1', port: 0 }, url: 'http://localhost', auth: 'passkey', proxies: [] };
  const { routes } = await createWebApp({ settings, codec: {}, now: Date.now } as unknown as WebDeps);
  return routes.filter(({ method }) => method !== 'ALL').map(({ method, path }) => `${method} ${path}`);
}

/** Lists the parameters, request keys and response keys of each API operation. Another test keeps the file current. */
export function listApiKeys(): string[] {
  const { paths, components } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'schemas/openapi.json'), 'utf8')) as OpenApi;
  const resolve = (reference: string) => components.schemas[reference.split('/').at(-1) ?? ''];
  const listKeys = (body: Content | undefined, prefix: string) =>
    listSchemaKeys(body?.content?.['application/json']?.schema, '', resolve).map((key) => `${prefix} ${key}`);
  return Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, { parameters = [], requestBody, responses }]) => [
      ...parameters.map(({ name }) => `${method} ${path} parameter ${name}`),
      ...listKeys(requestBody, `${method} ${path} takes`),
      ...listKeys(responses[200], `${method} ${path} returns`),
    ]),
  );
}

/** Returns those of `paths` that the intake or the metrics server serves. Neither server can list its routes. */
export async function filterServedPaths(paths: readonly string[]): Promise<string[]> {
  const secret = async () => 'unused';
  const signers = { github: secret, pagerduty: secret };
  const health = async () => ({ status: 'ok' });
  const servers = await Promise.all([
    startIntake({ host: '127.0.0.1', port: 0, signers } as unknown as IntakeOptions),
    startTelemetryServer({ port: 0, registry: new Registry(), health } as unknown as TelemetryServerOptions),
  ]);
  const served: string[] = [];
  try {
    for (const path of paths)
      for (const { port } of servers)
        if ((await fetch(`http://127.0.0.1:${port}${path}`, { method: 'HEAD' })).status !== 404) served.push(path);
  } finally {
    await Promise.all(servers.map((server) => server.close()));
  }
  return served;
}
