import type { Violation } from '../../domain/monitor/violation.js';
import type { Subject, Suspect } from '../../subject/protocol.js';
import type { Board } from './board.js';
import { TELLS_APART } from './decide.js';
import { looksOf } from './looks.js';
import { ruleThatMatches } from './matching.js';

/** What tells whether a cure moves capacity. */
export type Cures = Partial<Pick<Subject<never>, 'upstream'>> & {
  readonly actions?: readonly Pick<Subject<never>['actions'][number], 'name' | 'capacity'>[];
};

/**
 * The suspects whose looks are asked first where earlier incidents name a class of cause: those of that class, whose own looks can
 * refute them, and whatever else a look has to refute before their cure may run. `null`: none of them is of that class.
 */
export function expectedFirst<P>(
  suspects: readonly Suspect<P>[],
  expects: string,
  { actions = [], upstream = [] }: Cures,
): readonly Suspect<P>[] | null {
  const expected = suspects.filter(({ cause }) => cause.class === expects);
  if (expected.length === 0) return null;
  const moving = new Set(actions.flatMap(({ name, capacity }) => (capacity === 'always' ? [name] : [])));
  const isMoving = expected.some(({ cure }) =>
    cure?.steps.some((step) => step.kind !== 'action' || moving.has(step.action)),
  );
  const others = isMoving
    ? suspects.filter(({ cause }) => cause.class !== expects && upstream.includes(cause.class))
    : [];
  return [...expected, ...others];
}

/**
 * The part of the board that is looked into now: what is expected, as long as it may be that and nothing else is as likely. Then all
 * of it, as without a memory.
 */
export function lookedInto<P>(board: Board<P>, expects: string | undefined, cures: Cures): Board<P> {
  if (expects === undefined) return board;
  const first = expectedFirst(
    board.map(({ suspect }) => suspect),
    expects,
    cures,
  );
  const expected = board.filter(({ suspect }) => suspect.cause.class === expects);
  const known = Math.max(0, ...expected.filter(isSupported).map(({ assessment }) => assessment.confidence));
  const isRival = (one: Board<P>[number]) =>
    !expected.includes(one) && isSupported(one) && known - one.assessment.confidence < TELLS_APART;
  if (!first || board.some(isRival)) return board;
  const mayBe = expected.some(({ assessment }) => assessment.status !== 'refuted');
  return mayBe ? board.filter(({ suspect }) => first.includes(suspect)) : board;
}

const isSupported = <P>({ assessment }: Board<P>[number]): boolean => assessment.status === 'supported';

/** The looks that are asked before the first thought, where earlier incidents with these violations name a cause. */
export function expectedLooks<P>(
  subject: Pick<Subject<P>, 'rules'> & Cures,
  {
    violations,
    picture,
    expects,
  }: { readonly violations: readonly Violation[]; readonly picture: P; readonly expects: string },
): readonly Suspect<P>['looks'][number][] | null {
  const followed = ruleThatMatches(subject.rules, violations);
  if (!followed) return null;
  const first = expectedFirst(followed.rule.suspects(followed.target, picture), expects, subject);
  return first && looksOf(first);
}
