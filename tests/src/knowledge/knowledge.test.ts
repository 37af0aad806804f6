import { readFile, rm } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { withKnowledge } from './with-knowledge.js';

it('keeps one post-mortem for each home that used a ticket number on one day', () =>
  withKnowledge({}, async (knowledge) => {
    const ticket = { ...buildArchivedTicket().ticket, hypotheses: [] };
    const draft = async (time: string) =>
      String((await knowledge.draftPostMortem({ ...ticket, openedAt: `2026-12-24T${time}.250Z` })).file);
    const first = await draft('08:00:00');
    const text = await readFile(first, 'utf8');
    const second = await draft('14:05:02');
    expect(second).toBe(first.replace(/\.md$/, '-at-140502.md'));
    expect(await readFile(first, 'utf8')).toBe(text);
    expect(await draft('08:00:00')).toBe(first);
    await rm(first);
    expect(await draft('14:05:02')).toBe(second);
  }));

it('masks the passwords in a converted Confluence page, and keeps its commands', () => {
  const page = `<h1>Log in</h1><p><strong>Password: </strong><code>swordfish</code></p>
    <table><tbody><tr><th><p>User</p></th><th><p><strong>Password</strong></p></th></tr>
    <tr><td><p>reporting</p></td><td><p>swordfish</p></td></tr></tbody></table>
    <p>Test the password: <code>psql -h db-1</code></p>`;
  return withKnowledge({ 'login.html': page }, async (knowledge) => {
    const text = (await knowledge.open('login'))?.text;
    expect(text).not.toContain('swordfish');
    expect(text).toContain('| reporting | [redacted] |');
    expect(text).toContain('`psql -h db-1`');
  });
});
