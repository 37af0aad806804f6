import type { Step } from '../approval/proposal.js';
import { describeCall } from '../diagnosis/query.js';

/** A typed change on a host, or a statement, shows its description instead of its long script. */
export const describeStep = ({ call, change, describe }: Pick<Step, 'call' | 'change' | 'describe'>): string =>
  change?.site
    ? `${change.site.host}: ${describe}`
    : change?.change.kind === 'run-statement'
      ? describe
      : describeCall(call);
