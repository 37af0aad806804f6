import type { PolicyFile } from '../src/policy/policy-file.js';
import type { PlaybookActivities } from '../workflows/activity-contract.js';
import type { SubjectContexts } from './subject-context.js';

export interface PlaybookDeps {
  readonly subjectContexts: SubjectContexts;
  readonly policy: (subject: string) => Promise<PolicyFile>;
}

/** Prefers a playbook that is pre-approved for the agent. */
export function createPlaybookActivities({ subjectContexts, policy }: PlaybookDeps): PlaybookActivities {
  return {
    async playbookFor({ subject, agent, cause }) {
      const subjectContext = subjectContexts.get(subject);
      const made = subjectContext?.subject.playbooks?.filter(({ cures }) => cures.includes(cause.class)) ?? [];
      if (!subjectContext || made.length === 0) return null;
      const { preApproved } = await policy(subject);
      const isApproved = (name: string) => preApproved.some((one) => one.agent === agent && one.action === name);
      const playbook = made.find(({ name }) => isApproved(name)) ?? made[0];
      if (!playbook) return null;
      const { name, title, effect, risk, wouldHaveRefuted } = playbook;
      return { name, title, effect, risk, wouldHaveRefuted, proof: subjectContext.times.proof };
    },
  };
}
