import type { LogLevel, LogMetadata, Logger as TemporalLogger } from '@temporalio/common';
import type { MetricsBuffer, RuntimeOptions } from '@temporalio/worker';
import type { Logger } from 'pino';

/**
 * Returns the options for `Runtime.install`, which must be called once per process, before the first connection. Logs
 * from workflows, activities and Temporal Core go to Medic's logger, and their metrics go to `buffer` (see
 * `pumpSdkMetrics`).
 */
export function buildTemporalRuntimeOptions({ log, buffer }: { log: Logger; buffer: MetricsBuffer }): RuntimeOptions {
  return {
    logger: createTemporalLogger(log),
    // Without `forward`, the Temporal SDK's native core would print coloured text directly to the console.
    telemetryOptions: { logging: { filter: { core: 'WARN', other: 'ERROR' }, forward: {} }, metrics: { buffer } },
  };
}

/**
 * Flushes the SDK's buffered log once a second and at exit. Its own timer does so ten times a second, and those wake-ups
 * are a large part of an idle worker's CPU time. `close` only stops that timer.
 */
export function flushLessOften(logger: TemporalLogger & { flush?: () => void; close?: () => void }): void {
  const { flush, close } = logger;
  if (!flush || !close) return;
  close();
  setInterval(flush, 1_000).unref();
  process.once('exit', flush);
}

export function createTemporalLogger(log: Logger): TemporalLogger {
  const write = (level: LogLevel, message: string, meta?: LogMetadata) => {
    const { error, ...rest } = meta ?? {};
    log[METHODS[level]](
      { ...rest, ...(error instanceof Error ? { err: error } : error !== undefined && { error }) },
      message,
    );
  };
  return {
    log: write,
    trace: (message, meta) => write('TRACE', message, meta),
    debug: (message, meta) => write('DEBUG', message, meta),
    info: (message, meta) => write('INFO', message, meta),
    warn: (message, meta) => write('WARN', message, meta),
    error: (message, meta) => write('ERROR', message, meta),
  };
}

const METHODS = { TRACE: 'trace', DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;
