import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { maskSecrets, sanitizeForDisplay } from '../../../../src/domain/text/clean.js';
import { escapeMarkdown, formatInlineCode } from '../../../../src/domain/text/markdown.js';

describe('what leaves', () => {
  it('has no secret by its form, by its value or by its name, however deep, and is the same value otherwise', () => {
    const value = {
      at: 3,
      labels: { password: 'a', node: 'kv-1' },
      lines: ['redis://:pw@h:1', 'said correct-horse'],
      none: null,
    };
    expect(maskSecrets(value, { known: ['correct-horse'] })).toEqual({
      at: 3,
      labels: { password: '[redacted]', node: 'kv-1' },
      lines: ['redis://:[redacted]@h:1', 'said [redacted]'],
      none: null,
    });
  });

  it('is the same when it leaves twice, as hashes are made of it', () => {
    fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 3 }), (value) => {
        const once = maskSecrets(value, { known: [] });
        expect(maskSecrets(once, { known: [] })).toEqual(once);
      }),
      { seed: 7, numRuns: 200 },
    );
  });

  it('shows controls and direction marks as escapes', () => {
    expect(sanitizeForDisplay({ title: 'a\u001b[2J\u202eb\nc\td' })).toEqual({ title: 'a\\u001b[2J\\u202eb\nc\td' });
  });
});

describe('text of others in Markdown', () => {
  it('makes no picture, link, heading, HTML, code or emphasis', () => {
    const theirs = '![x](http://h/?k=1) [y](z) <img src=a> `c` **approved** _so_\n# done | snake_case tikv-2';
    expect(escapeMarkdown(theirs)).toBe(
      '!\\[x\\](http://h/?k=1) \\[y\\](z) \\<img src=a> \\`c\\` \\*\\*approved\\*\\* \\_so\\_ # done | snake_case tikv-2',
    );
  });

  it('cannot leave its code', () => {
    expect(formatInlineCode('echo `id`')).toBe('`` echo `id` ``');
    expect(formatInlineCode('labctl ps')).toBe('`labctl ps`');
  });
});
