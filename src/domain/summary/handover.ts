import type { ManualStep } from '../approval/proposal.js';
import type { AdviceOption } from '../diagnosis/advice.js';
import type { Ticket } from '../ticket/ticket.js';
import { explainRefusal, findRefusedPlan, nameRefusedPlan } from './refused-plan.js';
import { findCurrentEscalation, listAdvice, type Request } from './request.js';

/** What a person should do, whether that comes from the model, the rules or a plan that the policy refused. */
export interface Handover {
  /** Why this is a person's job. `null` if the rest of the summary already says so. */
  readonly why: string | null;
  /** Alternatives, the preferred one first. Advice in plain text is one option without steps. */
  readonly options: readonly HandoverOption[];
  readonly avoid: string | null;
  /** Advice that applies whichever option is taken, such as the team's own. */
  readonly more: readonly string[];
}

export interface HandoverOption {
  readonly title: string;
  /** What to read before running the commands. No screen shortens it. */
  readonly caution: string | null;
  readonly steps: readonly ManualStep[];
  /** True if the commands need root on their hosts. Otherwise they include any `sudo`. */
  readonly needsRoot: boolean;
}

export function summariseHandover(ticket: Ticket, request: Request | null): Handover {
  const { options: given = [], avoid = null } = findCurrentEscalation(ticket) ?? {};
  const refused = findRefusedPlan(ticket);
  const [first, ...more] = listAdvice(ticket);
  // The model gave its options knowing of the refusal, so they come before the refused plan.
  const structured = [
    ...given.map(toModelOption),
    ...(refused
      ? [
          {
            title: nameRefusedPlan(refused, ticket),
            caution: explainRefusal(refused, ticket),
            steps: refused.steps,
            needsRoot: true,
          },
        ]
      : []),
  ];
  const plain = first === undefined ? [] : [{ title: first, caution: null, steps: [], needsRoot: false }];
  const why = request?.why ?? null;
  const isRepeated =
    why === first ||
    (refused !== null && given.length === 0 && why?.includes(refused.reason)) ||
    (request?.kind === 'approve' && isSaidWithPlan(ticket));
  return { why: isRepeated ? null : why, options: structured.length > 0 ? structured : plain, avoid, more };
}

/** The risk statement gives the reason for an unproven plan, and the origins name a tool that may undo a repair. */
const isSaidWithPlan = ({ pending, origins = [] }: Ticket): boolean =>
  pending?.ruling?.kind === 'unproven' ||
  origins.some(({ owner, path }) => owner && pending?.ruling?.reason.includes(`${owner.name} manages ${path}`));

const toModelOption = ({ title, steps }: AdviceOption): HandoverOption => ({
  title,
  caution: steps.some(({ command }) => command) ? 'The model wrote these commands. Medic has not checked them.' : null,
  steps: steps.map(({ text, host = null, command }) => ({ text, host, commands: command ? [command] : [], diff: [] })),
  needsRoot: false,
});
