import { expect, it } from '@jest/globals';
import { readWorkflowBundle } from '../../app/worker/workflow-bundle.js';

const { code } = readWorkflowBundle();
const listModules = (text: string) => [...new Set(text.match(/(?<="\.\/dist\/)[\w/-]+\.js(?=")/g))].sort();
const shared = listModules(/function preloadModules\(\) \{\n[^}]*\}/.exec(code)?.[0] ?? '');

const hasStatefulPattern = (value: unknown): boolean =>
  value instanceof RegExp
    ? value.global || value.sticky
    : typeof value === 'object' && value !== null && Object.values(value).some(hasStatefulPattern);

it('shares the domain modules between workflows, and no others', () => {
  expect(shared).toContain('src/domain/ids.js');
  expect(shared).toEqual(listModules(code).filter((path) => path.startsWith('src/domain/')));
});

it('exports no pattern from a shared module that would throw once the SDK has frozen it', async () => {
  const stateful: string[] = [];
  for (const path of shared) if (hasStatefulPattern(await import(`../../${path}`))) stateful.push(path);
  expect(stateful).toEqual([]);
});
