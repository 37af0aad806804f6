import {
  ApplicationFailure,
  defineSignal,
  defineUpdate,
  log,
  setDefaultSignalHandler,
  setHandler,
  TemporalFailure,
} from '@temporalio/workflow';
import type { ErrorCode } from '../../src/domain/errors.js';
import { MAX_MESSAGE_LENGTH } from '../contract.js';
import { hasPatch } from '../patches.js';
import type { Shape } from './shape.js';

interface Message<Args extends unknown[], Result> {
  /** The shape of each argument. A message with no shapes is accepted whatever its data. */
  readonly shapes: readonly Shape[];
  /** For a message that people send. Without it, the Temporal UI says that only Medic sends this. */
  readonly help?: { readonly description: string; readonly data: string };
  readonly handle: (...args: Args) => Result | Promise<Result>;
}

interface Signal<Args extends unknown[]> extends Message<Args, void> {
  /** Narrows {@link HandlerOptions.hasUncheckedHistories} to the malformed data that was acted on. */
  readonly wasAccepted?: (...args: Partial<Args>) => boolean;
}

interface Update<Args extends unknown[], Result> extends Message<Args, Result> {
  /** The type of the failure for malformed data. Defaults to `MEDIC_DECIDE_SHAPE`. */
  readonly code?: ErrorCode;
  /** Throws to refuse a well-formed update. It must change no state. */
  readonly validate?: (...args: Args) => void;
  /** Also reports malformed data to `onRejected`. Unlike other rejected updates, it then enters the history. */
  readonly showsRejection?: true;
}

export interface Rejection {
  readonly message: string;
  readonly reason: string;
}

interface HandlerOptions {
  /** A signal has no reply, so this must show the rejection where its sender will look. */
  readonly onRejected?: (rejection: Rejection) => void;
  /** Called for each message that has entered the history. */
  readonly onRecorded?: () => void;
  /** Set if this code replays histories of version 0.3.0 or earlier, which acted on malformed signals. */
  readonly hasUncheckedHistories?: true;
}

export const createRefusal = (type: string, message: string): ApplicationFailure =>
  ApplicationFailure.create({ type, message, nonRetryable: true });

const MAX_NAME_LENGTH = 60;
const MAX_DEPTH = 32;

/**
 * Registers every signal and update of a workflow. The Temporal UI offers all of them to people, and an exception in a
 * handler would fail each later task of the workflow. A handler therefore sees only data of the declared shape.
 */
export class Handlers {
  constructor(private readonly options: HandlerOptions = {}) {}

  signal<Args extends unknown[]>(name: string, signal: Signal<Args>): void {
    const { handle, wasAccepted = () => true } = signal;
    const mustReplay = (args: Args) =>
      this.options.hasUncheckedHistories && wasAccepted(...args) && !hasPatch('messages-are-checked');
    const receive = async (...args: Args) => {
      this.options.onRecorded?.();
      const fault = findFault(signal, args);
      if (fault && !mustReplay(args)) return this.reject({ message: name, reason: fault });
      try {
        await handle(...args);
      } catch (error) {
        this.reject({ message: name, reason: toFailure(name, error).message });
      }
    };
    setHandler(defineSignal<Args>(name), receive, { description: describe(signal) });
  }

  update<Args extends unknown[], Result>(name: string, update: Update<Args, Result>): void {
    const { handle, validate, showsRejection, code = 'MEDIC_DECIDE_SHAPE' } = update;
    const check = (...args: Args) => {
      const fault = findFault(update, args);
      if (!fault) return validate?.(...args);
      if (showsRejection) this.reject({ message: name, reason: fault });
      throw createRefusal(code, fault);
    };
    // This must not await the handler, because a later reply would change the order of the commands in a replay.
    const receive = (...args: Args) => {
      this.options.onRecorded?.();
      try {
        if (showsRejection) check(...args);
        return handle(...args);
      } catch (error) {
        throw toFailure(name, error);
      }
    };
    const validator = showsRejection ? undefined : check;
    setHandler(defineUpdate<Result, Args>(name), receive, { validator, description: describe(update) });
  }

  /** Call this last, because the default handler receives every signal that has no handler yet. */
  rejectOtherSignals(): void {
    setDefaultSignalHandler((name) => {
      this.options.onRecorded?.();
      this.reject({
        message: name.slice(0, MAX_NAME_LENGTH),
        reason: 'this workflow has no signal with this name; choose one of the signals listed in the Temporal UI',
      });
    });
  }

  private reject(rejection: Rejection): void {
    log.warn(`rejected the message ${rejection.message}: ${rejection.reason}`);
    this.options.onRejected?.(rejection);
  }
}

type Form = Pick<Message<[], void>, 'shapes' | 'help'>;

const describe = ({ help }: Form): string =>
  help ? `${help.description} Data: ${help.data}` : 'Only Medic sends this message.';

function findFault({ shapes, help }: Form, args: readonly unknown[]): string | null {
  for (const [at, shape] of shapes.entries()) {
    const data = args[at];
    if (isDeeperThan(MAX_DEPTH, data)) return `the data is nested more than ${MAX_DEPTH} levels deep`;
    const fault = shape(data, at > 0 ? `argument ${at + 1}` : undefined);
    if (fault) return help ? `${fault}; send ${help.data}` : fault;
    if (help && JSON.stringify(data ?? null).length > MAX_MESSAGE_LENGTH)
      return `the data must have at most ${MAX_MESSAGE_LENGTH} characters`;
  }
  return null;
}

const isDeeperThan = (levels: number, value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((inner) => isDeeperThan(levels - 1, inner)));

/** Any error but a refusal is a defect in Medic. It costs one message rather than the workflow. */
function toFailure(name: string, error: unknown): TemporalFailure {
  if (error instanceof TemporalFailure) return error;
  log.error('a message handler failed', { name, error: error instanceof Error ? error.stack : String(error) });
  return createRefusal('HandlerError', `Medic failed to handle this message: ${String(error)}`);
}
