import { describe, expect, it } from '@jest/globals';
import { SpanStatusCode } from '@opentelemetry/api';
import type { ReadableSpan } from '@opentelemetry/sdk-trace-node';
import { createTicketTracer } from '../../../app/worker/ticket-tracer.js';
import { startTracing } from '../../../app/worker/tracing.js';

const FIRST_RUN = '01a2b3b9-4cbc-7b1a-959d-06482e03902c';
const LATER_RUN = '01a2b3b9-4e4f-72c9-a297-cffd0c128856';
const toTraceId = (runId: string) => runId.replaceAll('-', '');

function createScene({ findFirstRunId = async () => FIRST_RUN, error = undefined as Error | undefined } = {}) {
  const [spans, warnings]: [ReadableSpan[], string[]] = [[], []];
  const tracer = createTicketTracer({
    exporter: {
      export(batch, done) {
        spans.push(...batch);
        done({ code: error ? 1 : 0, error });
      },
      shutdown: async () => {},
    },
    findFirstRunId,
    secrets: ['a-known-secret'],
    warn: (message) => warnings.push(message),
  });
  const runActivity = (workflowType: string, work: () => Promise<unknown>) => {
    const workflowExecution = { workflowId: 'ticket/tikv/1', runId: LATER_RUN };
    const info = { workflowType, workflowExecution, activityType: 'look', attempt: 1 };
    return tracer.interceptor({ info }).inbound.execute({ args: [] }, work);
  };
  return { tracer, spans, warnings, runActivity };
}

describe('the trace of a ticket', () => {
  it('nests the activities of every run under one span that covers the whole incident', async () => {
    const { tracer, spans, runActivity } = createScene();
    expect(await runActivity('ticket', async () => 'result')).toBe('result');
    await runActivity('patrol', async () => {});
    for (const to of ['verifying', 'resolved']) {
      const event = { type: 'moved', to, at: '2030-01-01T00:01:30Z' };
      tracer.onTicketEvent('tikv/1', event, '2030-01-01T00:00:00Z', { firstExecutionRunId: FIRST_RUN });
    }
    await tracer.close();
    expect(spans.map(({ name }) => name)).toEqual(['activity look', 'ticket']);
    const [activity, ticket] = spans;
    expect(activity.parentSpanContext).toMatchObject({
      traceId: toTraceId(FIRST_RUN),
      spanId: ticket.spanContext().spanId,
    });
    expect(ticket.spanContext().traceId).toBe(toTraceId(FIRST_RUN));
    expect(ticket).toMatchObject({
      duration: [90, 0],
      attributes: { 'medic.ticket': 'tikv/1', 'medic.outcome': 'resolved' },
    });
  });

  it('marks a failed activity, without its secrets', async () => {
    const { tracer, spans, runActivity } = createScene();
    const error = new Error('rejected a-known-secret');
    await expect(runActivity('ticket', () => Promise.reject(error))).rejects.toBe(error);
    await tracer.close();
    expect(spans[0].status).toEqual({
      code: SpanStatusCode.ERROR,
      message: expect.stringMatching(/rejected (?!a-known)/),
    });
  });

  it('does not affect the activity if Temporal and the collector are down', async () => {
    const { tracer, spans, warnings, runActivity } = createScene({
      findFirstRunId: () => Promise.reject(new Error('unavailable')),
      error: new Error('ECONNREFUSED'),
    });
    expect(await runActivity('ticket', async () => 'result')).toBe('result');
    await tracer.close();
    expect(spans[0].spanContext().traceId).toBe(toTraceId(LATER_RUN));
    expect(warnings).toEqual(['traces could not be exported: ECONNREFUSED']);
  });
});

describe('tracing', () => {
  const OTEL_EXPORTER_OTLP_ENDPOINT = 'http://127.0.0.1:4318';

  it.each([
    [{}, 0],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_SDK_DISABLED: 'TRUE' }, 0],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_TRACES_EXPORTER: 'none' }, 0],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' }, 1],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: 'localhost:4317' }, 1],
  ])('is disabled with %j, and logs %i warnings', async (env, count) => {
    const warnings: string[] = [];
    expect(await startTracing({ env, secrets: [], log: { warn: (text) => warnings.push(text) } })).toBeUndefined();
    expect(warnings).toHaveLength(count);
  });
});
