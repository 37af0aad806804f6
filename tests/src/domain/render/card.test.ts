import { describe, expect, it } from '@jest/globals';
import { hashApprovalFacts, withCardHash } from '../../../../activities/approval-facts-hash.js';
import { type CardView, printCard } from '../../../../app/cli/decision-card.js';
import type { ApprovalFact } from '../../../../src/domain/approval/proposal.js';
import { buildRationaleSections, formatApprovalFacts } from '../../../../src/domain/render/card.js';
import { CARD, cardWith } from '../../../app/cli/cards.js';
import { paper } from '../../../app/cli/paper.js';

const fact = (name: string, value: string): ApprovalFact => ({ fact: name, value, compare: 'equal' });

describe('the words of a basis', () => {
  it('say once what holds for all steps, and whose the rest is', () => {
    const basis = [
      fact('step 1: target', 'tikv-0 (store)'),
      fact('step 1: impaired elsewhere', 'none'),
      fact('step 1: command', '{}'),
      fact('step 2: target', 'tikv-1 (store)'),
      fact('step 2: impaired elsewhere', 'none'),
    ];
    expect(formatApprovalFacts(basis, 2)).toBe(
      'step 1: target: tikv-0 (store) · impaired elsewhere: none · step 2: target: tikv-1 (store)',
    );
  });

  it('need not say whose they are where there is one step', () => {
    expect(formatApprovalFacts([fact('step 1: target', 'tikv-0 (store)')], 1)).toBe('target: tikv-0 (store)');
  });
});

/** As `judge` makes it. */
function hashOf({ status, board, evidence }: CardView): string {
  const { ticket: id, severity, symptom, pending } = status;
  const basis = withCardHash(
    pending,
    buildRationaleSections({ id, severity, symptom, proposal: pending.proposal, board, evidence }),
  );
  return hashApprovalFacts(basis);
}

function shown(view: CardView): string {
  const { screen, out } = paper();
  printCard(view, screen);
  return out().join('\n');
}

/** Every value within another one, and the whole with just this one changed. */
function* changedBits(value: unknown, path = ''): Generator<readonly [path: string, whole: unknown]> {
  if (value === null || typeof value !== 'object') {
    yield [path, typeof value === 'number' ? value + 1 : typeof value === 'string' ? `${value}~` : !value];
    return;
  }
  for (const [key, part] of Object.entries(value))
    for (const [at, changed] of changedBits(part, `${path}.${key}`))
      yield [at, Array.isArray(value) ? value.with(Number(key), changed) : { ...value, [key]: changed }];
}

/** They tell the time, or compare what the hash covers with what an earlier one did. */
const BESIDE = /^\.(now|status\.(openedAt|ahead\..*|pending\.(expiresAt|changes\..*)))$/;

describe('the hash that an answer names', () => {
  it('covers every fact that the card shows', () => {
    const restored = {
      kind: 'restore',
      describe: 'stop it',
      call: { kind: 'shell', host: 'lab', command: 'x' },
    } as const;
    const { proposal } = CARD.status.pending;
    const steps = proposal.steps.map((step) => ({ ...step, inverse: restored }));
    const view = cardWith({ proposal: { ...proposal, by: 'ana', steps }, changes: ['was asked before'] });
    const visible = [...changedBits(view)].filter(([, changed]) => {
      try {
        return shown(changed as CardView) !== shown(view);
      } catch {
        return false; // No card: the value is of a closed set.
      }
    });
    const facts = visible.filter(([path]) => !BESIDE.test(path));
    expect(facts.length).toBeGreaterThan(40);
    expect(facts.filter(([, changed]) => hashOf(changed as CardView) === hashOf(view)).map(([path]) => path)).toEqual(
      [],
    );
    expect(visible.length).toBeGreaterThan(facts.length);
  });

  it('is another one as soon as another store is down, though the plan is the same', () => {
    const { basis } = CARD.status.pending;
    const worse = basis.map((one) => (one.compare === 'fewer' ? { ...one, value: 'tikv-3' } : one));
    expect(hashOf(cardWith({ basis: worse }))).not.toBe(hashOf(CARD));
  });

  it('is the one of 0.1 for a basis of 0.1', () => {
    const { basis } = CARD.status.pending;
    const equal = basis.filter(({ compare }) => compare === 'equal');
    expect(hashApprovalFacts(basis)).toBe(hashApprovalFacts(equal));
  });
});
