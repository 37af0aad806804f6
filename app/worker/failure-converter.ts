import { DefaultFailureConverter } from '@temporalio/common';

/**
 * Moves the message and stack trace of an activity's error into a payload, so that they are encrypted too. The Temporal
 * SDK loads a failure converter only by its path, and by this name.
 */
export const failureConverter = new DefaultFailureConverter({ encodeCommonAttributes: true });
