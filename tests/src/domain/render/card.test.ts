import { describe, expect, it } from '@jest/globals';
import { hashApprovalFacts, withCardHash } from '../../../../activities/approval-facts-hash.js';
import { type CardView, printCard } from '../../../../app/cli/decision-card.js';
import type { ApprovalFact } from '../../../../src/domain/approval/proposal.js';
import { buildRationaleSections, formatApprovalFacts } from '../../../../src/domain/render/card.js';
import { buildCard, CARD } from '../../../app/cli/cards.js';
import { createMockScreen } from '../../../app/cli/mock-screen.js';

const fact = (name: string, value: string): ApprovalFact => ({ fact: name, value, compare: 'equal' });

describe('the text of approval facts', () => {
  it('lists a fact shared by all steps once, and labels the others by step', () => {
    const approvalFacts = [
      fact('step 1: target', 'tikv-0 (store)'),
      fact('step 1: impaired elsewhere', 'none'),
      fact('step 1: command', '{}'),
      fact('step 2: target', 'tikv-1 (store)'),
      fact('step 2: impaired elsewhere', 'none'),
    ];
    expect(formatApprovalFacts(approvalFacts, 2)).toBe(
      'step 1: target: tikv-0 (store) · impaired elsewhere: none · step 2: target: tikv-1 (store)',
    );
  });

  it('omits step labels when there is only one step', () => {
    expect(formatApprovalFacts([fact('step 1: target', 'tikv-0 (store)')], 1)).toBe('target: tikv-0 (store)');
  });
});

/** Computes the hash that an approval refers to, in the same way as activities/evaluate-proposal.ts. */
function computeCardHash({ status, hypotheses, evidence }: CardView): string {
  const { ticket: id, severity, symptom, pending } = status;
  const approvalFacts = withCardHash(
    pending,
    buildRationaleSections({ id, severity, symptom, proposal: pending.proposal, hypotheses, evidence }),
  );
  return hashApprovalFacts(approvalFacts);
}

function renderCardText(view: CardView): string {
  const { screen, out } = createMockScreen();
  printCard(view, screen);
  return out().join('\n');
}

/** Yields the path of each leaf value, together with a copy of the input in which only that leaf is changed. */
function* generateLeafMutations(value: unknown, path = ''): Generator<readonly [path: string, whole: unknown]> {
  if (value === null || typeof value !== 'object') {
    yield [path, typeof value === 'number' ? value + 1 : typeof value === 'string' ? `${value}~` : !value];
    return;
  }
  for (const [key, part] of Object.entries(value))
    for (const [at, changed] of generateLeafMutations(part, `${path}.${key}`))
      yield [at, Array.isArray(value) ? value.with(Number(key), changed) : { ...value, [key]: changed }];
}

/** Fields that an approval's hash does not cover: times, scheduled events, and what changed since the last request. */
const UNHASHED_PATHS = /^\.(now|status\.(openedAt|ahead\..*|pending\.(expiresAt|changes\..*)))$/;

describe('the hash that an approval refers to', () => {
  it('covers every fact shown on the approval card', () => {
    const restored = {
      kind: 'restore',
      describe: 'stop it',
      call: { kind: 'shell', host: 'lab', command: 'x' },
    } as const;
    const { proposal } = CARD.status.pending;
    const steps = proposal.steps.map((step) => ({ ...step, inverse: restored }));
    const view = buildCard({ proposal: { ...proposal, by: 'ana', steps }, changes: ['was asked before'] });
    const visible = [...generateLeafMutations(view)].filter(([, changed]) => {
      try {
        return renderCardText(changed as CardView) !== renderCardText(view);
      } catch {
        return false; // The card cannot be rendered, because the value belongs to a fixed set.
      }
    });
    const facts = visible.filter(([path]) => !UNHASHED_PATHS.test(path));
    expect(facts.length).toBeGreaterThan(40);
    expect(
      facts
        .filter(([, changed]) => computeCardHash(changed as CardView) === computeCardHash(view))
        .map(([path]) => path),
    ).toEqual([]);
    expect(visible.length).toBeGreaterThan(facts.length);
  });

  it('changes when another store goes down, even if the plan is the same', () => {
    const { basis } = CARD.status.pending;
    const worse = basis.map((one) => (one.compare === 'fewer' ? { ...one, value: 'tikv-3' } : one));
    expect(computeCardHash(buildCard({ basis: worse }))).not.toBe(computeCardHash(CARD));
  });

  it('matches the version 0.1 hash for approval facts from version 0.1', () => {
    const { basis } = CARD.status.pending;
    const equal = basis.filter(({ compare }) => compare === 'equal');
    expect(hashApprovalFacts(basis)).toBe(hashApprovalFacts(equal));
  });
});
