import type { Step } from '../approval/proposal.js';
import { describeCall } from '../diagnosis/query.js';

/**
 * Formats a step's call as one line. A structured change on a host, such as a file edit, shows its description instead
 * of its long script.
 */
export const describeStep = ({ call, change, describe }: Pick<Step, 'call' | 'change' | 'describe'>): string =>
  change?.site ? `${change.site.host}: ${describe}` : describeCall(call);
