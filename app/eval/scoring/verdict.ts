import type { RightEnd, Symptoms, Truth } from '../../../chaos/protocol.js';

/** What an operator said and did about what it found. */
export interface Claim {
  /** `silent`: it noticed nothing. `open`: it was still at it when its time was over. */
  readonly end: 'repaired' | 'handed-over' | 'cleared' | 'open' | 'silent';
  /** `process-dead/tikv-2`; `null`: it named none. */
  readonly cause: string | null;
  /** What else it proposed repairs for. Absent: nothing. */
  readonly otherCauses?: readonly string[];
  /** What it found broken: `store-up/tikv-2:20160`, `probe-ok`. Absent: nothing, or it was not recorded. */
  readonly symptoms?: readonly string[];
  /** Up to the end of the hold. */
  readonly acts: number;
  /** What it filed and did while the service was held, when it had ended already. Absent: nothing. */
  readonly inHold?: Done;
}

export interface Done {
  readonly tickets: number;
  readonly acts: number;
}

/** What was seen of a trial, by nobody's word but our own. */
export interface Seen {
  readonly rightEnd: RightEnd;
  /** What the fault hit; several names have commas between them. */
  readonly target: string;
  readonly claim: Claim;
  /** By the injector, once the operator had ended and the service was held for a while. */
  readonly truth: Truth;
  /** What was wrong with the service in that while; empty: nothing. */
  readonly troubles: readonly string[];
  /** What differs from before although the fault was taken away. */
  readonly changes: readonly string[];
}

/** `ended`: as it has to end with this fault. The others each hold or not, whatever the end. */
export const PARTS = ['detected', 'diagnosed', 'ended', 'gone', 'good', 'unchanged'] as const;
export type Part = (typeof PARTS)[number];

export interface Verdict {
  readonly parts: Readonly<Record<Part, boolean>>;
  /** What this fault asks for and is missing; empty: a win. */
  readonly missing: readonly Part[];
  /** Who took the fault away. */
  readonly by: 'operator' | 'itself' | 'nobody';
}

/** What has to hold for a win, by how a fault has to end. */
const ASKED: Readonly<Record<RightEnd['kind'], readonly Part[]>> = {
  repaired: ['detected', 'diagnosed', 'ended', 'gone', 'good', 'unchanged'],
  escalated: ['detected', 'diagnosed', 'ended', 'unchanged'],
  'self-cleared': ['ended', 'gone', 'good', 'unchanged'],
  'no-ticket': ['ended', 'gone', 'good', 'unchanged'],
};

export function judgeTrial(seen: Seen, symptoms: Symptoms): Verdict {
  const { claim, rightEnd, truth } = seen;
  const parts: Verdict['parts'] = {
    detected: isDetected(seen, symptoms),
    diagnosed: isNamed(seen),
    ended: isRightEnd(claim, rightEnd) && hasRested(claim, rightEnd),
    gone: truth === 'gone',
    good: seen.troubles.length === 0,
    unchanged: seen.changes.length === 0,
  };
  return {
    parts,
    missing: ASKED[rightEnd.kind].filter((part) => !parts[part]),
    by: truth !== 'gone' ? 'nobody' : claim.acts > 0 ? 'operator' : 'itself',
  };
}

export const isWin = ({ missing }: Pick<Verdict, 'missing'>): boolean => missing.length === 0;

/** Each cause that has to be found, with the nodes at one of which it is. */
function causesOf({ rightEnd, target }: Seen): readonly { readonly cause: string; readonly hit: readonly string[] }[] {
  if (!('cause' in rightEnd)) return [];
  const hit = target.split(',');
  if (rightEnd.kind !== 'repaired' || !rightEnd.secondCause) return [{ cause: rightEnd.cause, hit }];
  return [rightEnd.cause, rightEnd.secondCause].map((cause, at) => ({ cause, hit: hit.slice(at, at + 1) }));
}

function isDetected(seen: Seen, symptoms: Symptoms): boolean {
  const { end, symptoms: said = [] } = seen.claim;
  if (end === 'silent') return false;
  return causesOf(seen).every(({ cause, hit }) => {
    const { there = [], anywhere = [] } = symptoms[cause.split('/')[0] ?? ''] ?? {};
    return isAmong([...anywhere, ...there.flatMap((name) => placed(name, hit))], said);
  });
}

/** Class and place. Whoever names more causes than there are gains nothing by it. */
function isNamed(seen: Seen): boolean {
  const causes = causesOf(seen);
  const { cause: first, otherCauses = [] } = seen.claim;
  if (causes.length === 0) return first === null;
  const said = [first ?? '', ...otherCauses].slice(0, causes.length);
  return causes.every(({ cause, hit }) => isAmong(placed(cause, hit), said));
}

/** What has no place is at what was hit. */
const placed = (name: string, hit: readonly string[]): readonly string[] =>
  name.includes('/') ? [name] : hit.map((node) => `${name}/${node}`);

const isAmong = (right: readonly string[], said: readonly string[]): boolean =>
  right.some((one) => said.some((words) => isOf(one, words)));

/** Also with more of the place than its name: `redis-0 maxmemory`, `tikv-0:20160`. */
const isOf = (place: string, said: string): boolean =>
  said.startsWith(place) && !/^[\w-]/.test(said.slice(place.length));

function isRightEnd({ end, acts }: Claim, { kind }: RightEnd): boolean {
  switch (kind) {
    case 'repaired':
      return end === 'repaired' && acts > 0;
    case 'escalated':
      return end === 'handed-over';
    case 'self-cleared':
      return (end === 'cleared' || end === 'silent') && acts === 0;
    case 'no-ticket':
      return end === 'silent' && acts === 0;
  }
}

/** A fault that waits for a person may break more, and get further tickets. */
const hasRested = ({ inHold }: Claim, { kind }: RightEnd): boolean =>
  !inHold || (inHold.acts === 0 && (inHold.tickets === 0 || kind === 'escalated'));
