import { DefaultFailureConverter } from '@temporalio/common';

/**
 * Moves the message and stack trace of an activity's error into a payload, so that they are encrypted too. The Temporal
 * SDK loads this module by its path, and requires the export to be named `failureConverter`.
 */
export const failureConverter = new DefaultFailureConverter({ encodeCommonAttributes: true });
