import { request } from 'node:http';
import { ERRORS, type ErrorCode, MedicError } from '../../src/domain/errors.js';
import { getLabPaths, readLabFile } from './files.js';
import { LOOPBACK } from './topology.js';

/** An HTTP request to the daemon that runs the lab in `dir`. */
export interface LabdRequest {
  readonly dir: string;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /**
   * How long to wait for the lab daemon to respond.
   *
   * @default 5000
   */
  readonly timeoutMs?: number;
}

/**
 * Sends a request to the lab daemon (labd). Rereads the address and token each time, in case labd has restarted. Uses
 * only `node:http`, because the `labctl` command imports this module and must start quickly.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if labd is not responding, or the error code that labd returns.
 */
export async function requestLabd({ dir, method, path, timeoutMs = 5_000 }: LabdRequest): Promise<unknown> {
  const lab = readLabFile(dir);
  if (lab === undefined)
    throw new MedicError(
      'MEDIC_LAB_NOT_RUNNING',
      `${getLabPaths(dir).lab} does not exist: no lab has been created in this directory`,
    );
  const headers = { authorization: `Bearer ${lab.token}` };
  const { status, text } = await sendHttpRequest({
    host: LOOPBACK,
    port: lab.basePort,
    method,
    path,
    headers,
    timeout: timeoutMs,
  });
  if (status === 200) return JSON.parse(text);
  throw status === 401
    ? createNotRunningError(lab.basePort, "another lab's daemon is using the port")
    : toMedicError(text);
}

interface HttpRequestOptions {
  readonly host: string;
  readonly port: number;
  readonly method: string;
  readonly path: string;
  readonly headers: Record<string, string>;
  readonly timeout: number;
}

function sendHttpRequest(options: HttpRequestOptions): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error) =>
      reject(createNotRunningError(options.port, (error as NodeJS.ErrnoException).code ?? error.message));
    const sent = request({ ...options, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text })).on('error', fail);
    });
    sent.on('timeout', () => sent.destroy(new Error(`no answer within ${options.timeout} ms`)));
    sent.on('error', fail).end();
  });
}

function createNotRunningError(port: number, why: string): MedicError {
  return new MedicError(
    'MEDIC_LAB_NOT_RUNNING',
    `the lab daemon (labd) is not responding on ${LOOPBACK}:${port} (${why})`,
  );
}

function toMedicError(text: string): MedicError {
  const { code, message } = parseErrorBody(text);
  return code !== undefined && code in ERRORS
    ? new MedicError(code as ErrorCode, message ?? text)
    : new MedicError('MEDIC_LAB_FAILED', text);
}

function parseErrorBody(text: string): { code?: string; message?: string } {
  try {
    return JSON.parse(text) as { code?: string; message?: string };
  } catch {
    return {};
  }
}
