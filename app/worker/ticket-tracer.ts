import { context, ROOT_CONTEXT, SpanStatusCode, TraceFlags, trace } from '@opentelemetry/api';
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources';
import {
  AlwaysOnSampler,
  BatchSpanProcessor,
  NodeTracerProvider,
  RandomIdGenerator,
  type SpanExporter,
} from '@opentelemetry/sdk-trace-node';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import pTimeout from 'p-timeout';
import { getTicketSubject } from '../../src/domain/ids.js';
import { maskSecrets } from '../../src/domain/text/clean.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import { WORKFLOWS } from '../../workflows/contract.js';
import type { TicketEventListener } from './narrative-sink.js';

interface Run {
  readonly workflowId: string;
  readonly runId: string;
}

interface TicketTracerOptions {
  readonly exporter: SpanExporter;
  /** Returns the ID of the ticket's first workflow run, which stays the same across resets and later runs. */
  readonly findFirstRunId: (run: Run) => Promise<string>;
  readonly secrets: readonly string[];
  readonly warn: (message: string) => void;
}

export interface TicketTracer {
  /** Records a span for each activity of a ticket. The Anthropic SDK adds its model calls to that span. */
  readonly interceptor: ActivityInterceptorsFactory;
  /** Records the ticket's own span when the ticket ends. */
  readonly onTicketEvent: TicketEventListener;
  close(): Promise<void>;
}

const MAX_CACHED_RUNS = 10_000;
/** The longest time by which tracing may delay an activity. */
const LOOKUP_TIMEOUT_MS = 1_000;

/**
 * Creates one trace per ticket. Its IDs are derived from the ticket's first run ID, so that every worker contributes to
 * the same trace, and nothing is added to workflow code or histories.
 */
export function createTicketTracer({ exporter, findFirstRunId, secrets, warn }: TicketTracerOptions): TicketTracer {
  const random = new RandomIdGenerator();
  /** Read by `idGenerator` below. In the OpenTelemetry SDK, only a custom generator can choose a span's IDs. */
  let ticketIds: ReturnType<typeof getTicketIds> | undefined;
  const provider = new NodeTracerProvider({
    resource: defaultResource()
      .merge(resourceFromAttributes({ 'service.name': 'medic' }))
      .merge(detectResources({ detectors: [envDetector] })),
    sampler: new AlwaysOnSampler(),
    idGenerator: {
      generateTraceId: () => ticketIds?.traceId ?? random.generateTraceId(),
      generateSpanId: () => ticketIds?.spanId ?? random.generateSpanId(),
    },
    spanProcessors: [new BatchSpanProcessor(reportFailures(exporter, warn))],
  });
  // Disable context propagation, so that trace IDs are not sent to model providers.
  provider.register({ propagator: null });
  const tracer = provider.getTracer('medic');
  const getFirstRunId = cacheFirstRunIds(findFirstRunId);

  return {
    interceptor: ({ info }) => ({
      inbound: {
        async execute(input, next) {
          if (info.workflowType !== WORKFLOWS.ticket || !info.workflowExecution) return next(input);
          const ids = getTicketIds(await getFirstRunId(info.workflowExecution));
          const parent = trace.setSpanContext(ROOT_CONTEXT, { ...ids, traceFlags: TraceFlags.SAMPLED, isRemote: true });
          const attributes = {
            'temporal.workflow_id': info.workflowExecution.workflowId,
            'temporal.run_id': info.workflowExecution.runId,
            'temporal.attempt': info.attempt,
          };
          const span = tracer.startSpan(`activity ${info.activityType}`, { attributes }, parent);
          try {
            return await context.with(trace.setSpan(parent, span), () => next(input));
          } catch (error) {
            span.setStatus({ code: SpanStatusCode.ERROR, message: maskSecrets(String(error), { known: secrets }) });
            throw error;
          } finally {
            span.end();
          }
        },
      },
    }),
    onTicketEvent(ticket, event, began, { firstExecutionRunId }) {
      if (event.type !== 'moved' || !isClosed(event.to)) return;
      const attributes = {
        'medic.ticket': ticket,
        'medic.subject': getTicketSubject(ticket),
        'medic.outcome': event.to,
      };
      ticketIds = getTicketIds(firstExecutionRunId);
      const span = tracer.startSpan('ticket', { attributes, startTime: new Date(began) }, ROOT_CONTEXT);
      ticketIds = undefined;
      span.end(new Date(event.at));
    },
    async close() {
      // Ignore errors, because any failure to export spans has already been reported.
      await provider.shutdown().catch(() => undefined);
      trace.disable();
      context.disable();
    },
  };
}

/** A run ID is a UUID, which is the same size as a trace ID. */
function getTicketIds(firstRunId: string) {
  const traceId = firstRunId.replaceAll('-', '');
  return { traceId, spanId: traceId.slice(-16) };
}

/** If a lookup fails, the run is assumed to be the ticket's first, which is usually true. */
function cacheFirstRunIds(find: TicketTracerOptions['findFirstRunId']): TicketTracerOptions['findFirstRunId'] {
  const known = new Map<string, Promise<string>>();
  return (run) => {
    if (known.size >= MAX_CACHED_RUNS) known.clear();
    const found =
      known.get(run.runId) ?? pTimeout(find(run), { milliseconds: LOOKUP_TIMEOUT_MS }).catch(() => run.runId);
    known.set(run.runId, found);
    return found;
  };
}

/** Warns when exports start to fail. By default, the SDK drops the spans silently. */
function reportFailures(exporter: SpanExporter, warn: TicketTracerOptions['warn']): SpanExporter {
  let isFailing = false;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        if (result.error && !isFailing) warn(`traces could not be exported: ${result.error.message}`);
        isFailing = result.error !== undefined;
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}
