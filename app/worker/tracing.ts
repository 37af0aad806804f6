import type { Client } from '@temporalio/client';
import type { Logger } from 'pino';
import { parseBoolean } from '../../src/config/parse-boolean.js';
import type { Env } from '../../src/util/env.js';
import type { TicketTracer } from './ticket-tracer.js';

interface TracingOptions {
  readonly env: Env;
  readonly client: Client;
  readonly secrets: readonly string[];
  readonly log: Pick<Logger, 'warn'>;
}

/** Unless the standard OpenTelemetry variables name a collector, returns `undefined` and loads no SDK. */
export async function startTracing({ env, client, secrets, log }: TracingOptions): Promise<TicketTracer | undefined> {
  const endpoint = env.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT || env.OTEL_EXPORTER_OTLP_ENDPOINT;
  if (!endpoint || parseBoolean(env.OTEL_SDK_DISABLED ?? '') || env.OTEL_TRACES_EXPORTER === 'none') return undefined;
  const protocol = env.OTEL_EXPORTER_OTLP_TRACES_PROTOCOL || env.OTEL_EXPORTER_OTLP_PROTOCOL || 'http/protobuf';
  // Validate the endpoint here, because the exporter would fall back to its default address if this one is invalid.
  if (!protocol.startsWith('http/') || !/^https?:\/\//i.test(endpoint) || !URL.canParse(endpoint)) {
    log.warn('traces are not exported: Medic needs an http:// or https:// OTLP endpoint, and does not support gRPC');
    return undefined;
  }
  const [{ OTLPTraceExporter }, { createTicketTracer }] = await Promise.all([
    import('@opentelemetry/exporter-trace-otlp-proto'),
    import('./ticket-tracer.js'),
  ]);
  return createTicketTracer({
    exporter: new OTLPTraceExporter(),
    secrets,
    warn: (why) => log.warn(why),
    findFirstRunId: async ({ workflowId, runId }) =>
      (await client.workflow.getHandle(workflowId, runId).describe()).raw.workflowExecutionInfo?.firstRunId || runId,
  });
}
