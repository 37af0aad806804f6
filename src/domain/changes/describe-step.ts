import type { Step } from '../approval/proposal.js';
import { describeCall } from '../diagnosis/query.js';

/** Formats what a step runs as one line. A typed change on a host is described, because its script is long. */
export const describeStep = ({ call, change, describe }: Pick<Step, 'call' | 'change' | 'describe'>): string =>
  change?.site ? `${change.site.host}: ${describe}` : describeCall(call);
