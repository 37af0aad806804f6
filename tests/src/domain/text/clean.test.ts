import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { maskSecrets, sanitizeForDisplay } from '../../../../src/domain/text/clean.js';
import { escapeMarkdown, formatInlineCode } from '../../../../src/domain/text/markdown.js';

describe('sanitized output', () => {
  it('has secrets redacted by pattern, value or key name at any depth, and is otherwise unchanged', () => {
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

  it('is unchanged when sanitized again, because it is hashed', () => {
    fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 3 }), (value) => {
        const once = maskSecrets(value, { known: [] });
        expect(maskSecrets(once, { known: [] })).toEqual(once);
      }),
      { seed: 7, numRuns: 200 },
    );
  });

  it('shows control and bidirectional characters as escapes', () => {
    expect(sanitizeForDisplay({ title: 'a\u001b[2J\u202eb\nc\td' })).toEqual({ title: 'a\\u001b[2J\\u202eb\nc\td' });
  });
});

describe('untrusted text in Markdown', () => {
  it('cannot create an image, link, heading, HTML, code or emphasis', () => {
    const untrustedText = '![x](http://h/?k=1) [y](z) <img src=a> `c` **approved** _so_\n# done | snake_case tikv-2';
    expect(escapeMarkdown(untrustedText)).toBe(
      '!\\[x\\](http://h/?k=1) \\[y\\](z) \\<img src=a> \\`c\\` \\*\\*approved\\*\\* \\_so\\_ # done | snake_case tikv-2',
    );
  });

  it('cannot break out of a code span', () => {
    expect(formatInlineCode('echo `id`')).toBe('`` echo `id` ``');
    expect(formatInlineCode('labctl ps')).toBe('`labctl ps`');
  });
});
