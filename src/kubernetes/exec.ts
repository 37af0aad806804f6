import { PassThrough, Writable } from 'node:stream';
import type { KubeConfig, V1Status } from '@kubernetes/client-node';
import { failure, type Result, success } from '../domain/result.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { type CredentialSource, loadClientLibrary } from './credentials.js';

export interface ExecRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly argv: readonly string[];
  /** The command must know its length, because older API servers cannot pass on the end of input. */
  readonly input?: string;
  readonly onOutput: (chunk: Uint8Array) => void;
  /** Closes the connection. Kubernetes leaves the command running. */
  readonly signal: AbortSignal;
}

const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Runs a program in a container, and returns its exit code. After a failure, it may or may not have run. Never throws. */
export async function execInPod(source: CredentialSource, request: ExecRequest): Promise<Result<number>> {
  const { namespace, pod, container, argv, input, onOutput, signal } = request;
  // The error is left out, because it may quote a credential plugin's output.
  const credentials = await source.get().catch(() => null);
  if (!credentials) return failure('no Kubernetes credentials');
  const { Exec } = await loadClientLibrary();
  const config = {
    getCurrentCluster: () => ({ server: credentials.server.replace(/\/$/, '') }),
    applyToHTTPSOptions: (options: object) =>
      Object.assign(options, credentials.options, { handshakeTimeout: HANDSHAKE_TIMEOUT_MS }),
  } as unknown as KubeConfig;
  const openOutput = () =>
    new Writable({
      write(chunk, _, done) {
        onOutput(chunk);
        done();
      },
    }).on('error', () => {});
  const stdin = input ? new PassThrough() : null;
  stdin?.write(input);
  let result: Result<number> = failure('the connection to the pod was lost');
  try {
    signal.throwIfAborted();
    const socket = await new Exec(config).exec(
      namespace,
      pod,
      container,
      [...argv],
      openOutput(),
      openOutput(),
      stdin,
      false,
      (status) => {
        result = toExitCode(status);
      },
    );
    const hangUp = () => socket.terminate();
    signal.addEventListener('abort', hangUp);
    if (signal.aborted) hangUp();
    await new Promise((resolve) => socket.once('close', resolve));
    signal.removeEventListener('abort', hangUp);
    return result;
  } catch (error) {
    const { message } = error as Error;
    if (message.endsWith(' 401')) source.reset();
    return failure(toOneLine(message, 300));
  }
}

function toExitCode({ status, message = 'the command did not start', details }: V1Status): Result<number> {
  const code = status === 'Success' ? 0 : details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  return code === undefined
    ? failure(toOneLine(message.replace(/^.*container process: /, ''), 300))
    : success(Number(code));
}
