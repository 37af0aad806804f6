import { expect, it } from '@jest/globals';
import { extendService } from '../../../src/subject/definition.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import type { Lead } from '../../../src/subject/failure-mode.js';
import { open } from '../../../subjects/shared/verdicts/assessment.js';
import { yes } from '../../../subjects/shared/verdicts/verdict.js';
import { definePlugin } from '../../support/diagnosis.js';

/** Each name is a contribution with one symptom and one mode. Returns the modes that were asked, with their targets. */
function listAsked(names: readonly string[], leadsTo: (from: Lead) => readonly Lead[]): readonly string[] {
  const asked: string[] = [];
  function diagnose({ symptom, target }: Lead) {
    asked.push(`${symptom}/${target}`);
    return { claim: symptom, queries: [], assess: () => open(0.1, '') };
  }
  const contributions = names.map((name) => ({
    name,
    symptoms: [{ name, matches: () => '0', leadsTo }],
    modes: [{ id: name, title: name, explains: [name], diagnose, isGone: () => yes('') }],
  }));
  const service = extendService(definePlugin({}), ...contributions);
  expect(listCandidates({ service, state: {}, violations: [] })).toHaveLength(asked.length);
  return asked;
}

it.each([1, 2, 50])('asks each mode once if %i symptoms all lead to each other and to themselves', (length) => {
  const names = Array.from({ length }, (_, at) => `symptom-${at}`);
  const asked = listAsked(names, ({ target }) => names.map((symptom) => ({ symptom, target })));
  expect(asked.toSorted()).toEqual(names.map((name) => `${name}/0`).sort());
});

it('follows a symptom to other targets, but not for ever', () => {
  const asked = listAsked(['slow'], ({ symptom, target }) => [{ symptom, target: String(Number(target) + 1) }]);
  expect(asked.slice(-3)).toEqual(['slow/2', 'slow/1', 'slow/0']);
});
