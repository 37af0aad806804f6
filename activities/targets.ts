import type { QueryActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { getSubjectContext, type SubjectContexts } from './subject-context.js';

export function createTargetsActivities(subjectContexts: SubjectContexts): Pick<QueryActivities, 'targets'> {
  return {
    async targets({ subject: name }) {
      const { subject, observer } = getSubjectContext(subjectContexts, name);
      const { members } = subject.quorum(await observer.observe('placement', getCancellationSignal()));
      return members.map(({ id }) => id);
    },
  };
}
