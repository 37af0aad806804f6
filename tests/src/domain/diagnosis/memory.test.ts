import { describe, expect, it } from '@jest/globals';
import {
  EMPTY_KNOWLEDGE,
  explainRepeatedRepair,
  formatBriefHit,
  formatHit,
  formatRecalledKnowledge,
  type KnowledgeHit,
  type Recurrence,
} from '../../../../src/domain/diagnosis/memory.js';

const dead = { class: 'process-dead', target: 'tikv-2' };
const recurrence: Recurrence = { cause: dead, names: ['tikv/1', 'tikv/4', 'tikv/9'], cures: ['start-store'] };
const memory = { ...EMPTY_KNOWLEDGE, recurring: [recurrence] };

const hit: KnowledgeHit = {
  name: 'post-mortems/2026-12-20-tikv-1',
  title: 'tikv-2 does not answer',
  at: '2026-12-20T00:00:00.000Z',
  age: '4 days ago',
  outcome: 'resolved',
  cause: 'process-dead/tikv-2',
  because: 'the same symptom on the same node',
  excerpt: '',
};

describe('a repair that did not last', () => {
  it('needs approval the fourth time within a week', () => {
    expect(explainRepeatedRepair(memory, { cause: dead, actions: ['start-store'] })).toBe(
      'process-dead/tikv-2 has occurred for the 4th time within 7 days: the earlier fix (start-store) did not last, so a person must decide whether a different fix is needed',
    );
  });

  it('does not block a different repair, or a repair for another cause or node', () => {
    expect(explainRepeatedRepair(memory, { cause: dead, actions: ['replace-disk', null] })).toBeNull();
    expect(
      explainRepeatedRepair(memory, { cause: { ...dead, target: 'tikv-3' }, actions: ['start-store'] }),
    ).toBeNull();
    expect(explainRepeatedRepair(undefined, { cause: dead, actions: ['start-store'] })).toBeNull();
  });
});

describe('the summary of past incidents', () => {
  it('lists recurring causes first', () => {
    expect(formatRecalledKnowledge({ ...memory, hits: [hit] })).toEqual([
      'process-dead/tikv-2 was confirmed 3 times within 7 days (tikv/1, tikv/4, tikv/9): if the cause is the same now, this is occurrence 4',
      '4 days ago process-dead/tikv-2, resolved: tikv-2 does not answer (the same symptom on the same node; post-mortems/2026-12-20-tikv-1)',
    ]);
  });

  it.each<[Partial<KnowledgeHit>, string]>([
    [{ claim: 'tikv-2 was killed', error: 'a long trace', repair: 'start it' }, 'resolved: tikv-2 was killed'],
    [{ claim: 'x'.repeat(400) }, `resolved: ${'x'.repeat(59)}…`],
    [{ claim: 'a wrong claim', corrected: 'by a person' }, 'corrected: process-dead/tikv-2'],
    [{ rating: 'rated wrong' }, 'rated wrong: tikv-2 does not answer'],
    [{ contradicted: 'tikv/7' }, 'contradicted by tikv/7: tikv-2 does not answer'],
  ])('gives a person one short line for each: %#', (part, text) => {
    expect(formatBriefHit({ ...hit, ...part })).toBe(`4 days ago, ${text} (${hit.name})`);
  });

  it('marks entries that are contradicted', () => {
    expect(formatHit({ ...hit, contradicted: 'tikv/7' })).toMatch(/^CONTRADICTED by tikv\/7: 4 days ago process-dead/);
  });
});
