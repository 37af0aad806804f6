import type { InterceptingCall, InterceptorOptions, NextCall } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createDeadlineInterceptor } from '../../../app/client/connection.js';

const SERVICE = '/temporal.api.workflowservice.v1.WorkflowService';

describe('the deadline of a call to Temporal', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  it('is short for an ordinary call', () => {
    expect(secondsLeft(getCallDeadline('DescribeNamespace'))).toBe(15);
  });

  it('is longer for a long poll', () => {
    expect(secondsLeft(getCallDeadline('GetWorkflowExecutionHistory'))).toBe(60);
  });

  it('is unchanged if the caller set one', () => {
    expect(getCallDeadline('DescribeNamespace', { deadline: 7 })).toBe(7);
  });
});

function getCallDeadline(method: string, given: { deadline?: number } = {}): number {
  let deadline: unknown;
  const nextCall: NextCall = (options) => {
    deadline = options.deadline;
    return {} as InterceptingCall;
  };
  createDeadlineInterceptor()(
    { method_definition: { path: `${SERVICE}/${method}` }, ...given } as InterceptorOptions,
    nextCall,
  );
  return Number(deadline);
}

function secondsLeft(deadline: number): number {
  return (deadline - Date.now()) / 1000;
}
