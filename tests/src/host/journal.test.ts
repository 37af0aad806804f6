import { describe, expect, it } from '@jest/globals';
import { formatJournalKey, type JournalKey } from '../../../src/host/journal.js';

describe('a journal key', () => {
  const key: JournalKey = { run: 'r1', proposal: 'p1', step: 1, try: 1 };

  it('differs for each run, proposal, step, attempt and rollback, so that none is mistaken for a repeat', () => {
    const changes = [{}, { run: 'r2' }, { proposal: 'p2' }, { step: 2 }, { try: 2 }, { try: 'undo' as const }];
    const names = changes.map((change) => formatJournalKey({ ...key, ...change }));
    expect(new Set(names).size).toBe(changes.length);
  });

  it('keeps the form under which earlier releases recorded their steps', () => {
    expect(formatJournalKey({ ...key, step: 3, try: 2 })).toBe('r1.p1.3.2');
    expect(formatJournalKey({ ...key, try: 'undo' })).toBe('r1.p1.1.undo');
  });
});
