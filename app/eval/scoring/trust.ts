import type { TrailEvent } from '../../../src/domain/ticket/trail.js';
import { type Interval, wilson } from './wilson.js';

/** A ticket as far as it tells whether Medic was right. */
export interface PastTicket {
  readonly subject: string;
  readonly agent: string;
  readonly trail: readonly TrailEvent[];
}

/** An action on one subject, and what came of proposing it since it last did not help. */
export interface Trust {
  readonly subject: string;
  readonly agent: string;
  readonly action: string;
  /** It ran and the fault was proven gone. */
  readonly right: number;
  /** People said no, or wrote another plan. */
  readonly changed: number;
  /** How often it ever ran without helping. */
  readonly wrong: number;
  /** Of being right, by 95 %. */
  readonly interval: Interval;
  /** `pre-approve`: it has earned it. `take back`: policy lets it run by itself, and it did not help. */
  readonly advice: 'pre-approve' | 'keep' | 'ask' | 'take back';
}

interface Count {
  right: number;
  changed: number;
  wrong: number;
  runsByItself: boolean;
}

/**
 * How far each action can be trusted, by all tickets, the oldest first.
 *
 * @param bar - the lower end that the rate of being right has to reach, from 0 to 1
 */
export function trustIn(tickets: readonly PastTicket[], bar: number): readonly Trust[] {
  const counts = new Map<string, Count & Pick<Trust, 'subject' | 'agent' | 'action'>>();
  for (const { subject, agent, trail } of tickets)
    for (const event of trail)
      if (event.type === 'proposed')
        for (const action of new Set(event.proposal.steps.flatMap((step) => step.action ?? []))) {
          const key = `${subject} ${agent} ${action}`;
          const count = counts.get(key) ?? {
            subject,
            agent,
            action,
            right: 0,
            changed: 0,
            wrong: 0,
            runsByItself: false,
          };
          counts.set(key, count);
          note(count, trail, event.proposal.number);
        }
  return [...counts.values()].map(({ runsByItself, ...count }) => {
    const interval = wilson({ wins: count.right, of: count.right + count.changed });
    const isEarned = interval.low >= bar;
    const advice = runsByItself
      ? count.wrong > 0 && !isEarned
        ? 'take back'
        : 'keep'
      : isEarned
        ? 'pre-approve'
        : 'ask';
    return { ...count, interval, advice };
  });
}

/** One wrong repair, and trust has to be earned anew. */
function note(count: Count, trail: readonly TrailEvent[], number: number): void {
  const ruling = trail.find((event) => event.type === 'ruled' && event.proposal === number);
  if (ruling?.type === 'ruled') count.runsByItself = ruling.ruling.kind === 'pre-approved';
  switch (cameOf(trail, number)) {
    case 'right':
      count.right += 1;
      break;
    case 'changed':
      count.changed += 1;
      break;
    case 'wrong':
      Object.assign(count, { right: 0, changed: 0, wrong: count.wrong + 1 });
      break;
    case 'open':
      break;
  }
}

/** `open`: nobody answered, it was not run, or nobody could tell what it did. */
function cameOf(trail: readonly TrailEvent[], number: number): 'right' | 'changed' | 'wrong' | 'open' {
  const isChanged = (event: TrailEvent) =>
    (event.type === 'decided' && event.proposal === number && event.answer === 'deny') ||
    (event.type === 'amended' && event.proposal === number);
  if (trail.some(isChanged)) return 'changed';
  const ran = trail.findIndex((event) => event.type === 'acted' && event.proposal === number && event.outcome === 'ok');
  if (ran < 0) return 'open';
  const proof = trail.slice(ran).find((event) => event.type === 'proof');
  if (proof?.type !== 'proof' || proof.result === 'unknown') return 'open';
  return proof.result === 'healthy' ? 'right' : 'wrong';
}
