import { expect, it } from '@jest/globals';
import { splitSections } from '../../../src/knowledge/sections.js';
import { MAX_OPENED_BYTES, selectSections } from '../../../src/knowledge/select-sections.js';

const repeat = (count: number, write: (n: number) => string) => Array.from({ length: count }, (_, n) => write(n));
const select = (text: string, wanted = {}) => selectSections(splitSections(text), wanted)!;
const FILLER = repeat(40, (n) => `## Topic ${n}\n${'The queue has a dashboard. '.repeat(60)}End ${n}.`).join('\n\n');

it.each(['- On mq-2, raise the limit.', '- Never restart it.'])('shows "%s" near the end of a long runbook', (fact) => {
  const { text } = select(`${FILLER}\n\n${FILLER.replace('End 38.', `\n${fact}`)}`, { about: 'queue full on mq-2' });
  expect(text).toContain(fact);
  expect(text).toContain('[left out]');
});

it('opens a section with its subsections, by title or number', () => {
  const runbook = `${FILLER}\n## Drain\none\n### Last\ntwo\n## Other\nthree`;
  for (const section of ['drain', '41', '41-42'])
    expect(select(runbook, { section }).text).toBe('## Drain\none\n\n### Last\ntwo');
  for (const section of ['0', '99', '5-2', 'nothing']) expect(select(runbook, { section })).toBeNull();
  expect(select(runbook, { section: 'Topic 30', about: 'queue' }).text).toContain('End 30.');
});

it.each([
  ['bullets', repeat(4000, (n) => `- Step ${n}\n  goes on\n\n  and ends ${n}.\n`)],
  ['code blocks', repeat(4000, (n) => `\`\`\`sh\n# step ${n}\n\nsync ${n}\n\`\`\`\n`)],
  ['words on one line', repeat(4000, (n) => `手順手順手順-${n}. `)],
])('can show all of a section with thousands of %s, and cuts none', (_, items) => {
  const runbook = `# Steps\n${items.join('')}`;
  const pages = repeat(select(runbook).total, (n) => select(runbook, { section: `${n + 1}-${n + 1}` }).text);
  expect(items.filter((item) => !pages.some((page) => page.includes(item.trim())))).toEqual([]);
  expect(pages.filter((page) => Buffer.byteLength(page) > MAX_OPENED_BYTES)).toEqual([]);
});

it('bounds the outline of thousands of sections', () => {
  const { text } = select(repeat(9000, (n) => `# Alert ${n}\n${n % 2 ? 'odd' : 'even'}`).join('\n'), { about: 'odd' });
  expect(text).toContain('-9000 ');
  expect(text.length).toBeLessThan(1.5 * MAX_OPENED_BYTES);
});
