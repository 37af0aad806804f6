import { InterceptingCall, type Interceptor } from '@grpc/grpc-js';

const CALL_TIMEOUT_MS = 15_000;

/** Long-poll methods. The server holds these open for up to 30 s before returning an empty result. */
const LONG_POLL_METHODS = [
  'GetWorkflowExecutionHistory',
  'PollWorkflowExecutionUpdate',
  'UpdateWorkflowExecution',
  'QueryWorkflow',
];
const LONG_POLL_TIMEOUT_MS = 60_000;

/**
 * Sets a deadline on every call that lacks one: 15 s, or 60 s for long polls. Otherwise a call to a dead server would
 * wait for as long as the connection is retried.
 */
export function createDeadlineInterceptor({
  callMs = CALL_TIMEOUT_MS,
  longPollMs = LONG_POLL_TIMEOUT_MS,
} = {}): Interceptor {
  return (options, nextCall) => {
    const method = options.method_definition.path.split('/').at(-1) ?? '';
    const waitMs = LONG_POLL_METHODS.includes(method) ? longPollMs : callMs;
    return new InterceptingCall(nextCall({ ...options, deadline: options.deadline ?? Date.now() + waitMs }));
  };
}
