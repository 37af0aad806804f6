import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadModels } from '../../../src/config/models.js';
import { loadPrompt } from '../../../src/config/prompt.js';
import { getPriceAt } from '../../../src/reasoner/claude/prices.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { getLoadError, withFile } from './config-file.js';

const models = (
  changes = '',
  prices = '    - { from: 2026-01-01, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }\n',
) =>
  `version: 1\nuse: one\n${changes}triesEach: 2\nmaxTokens: 4096\ncontextTokens: 60000\ncallTimeout: 2m\nstream: true\nmodels:\n  one:\n${prices}`;
const BUNDLED = join(packageRoot(), 'agents', 'models.yaml');
const getModelsError = (text: string) => getLoadError('models.yaml', text, loadModels);

describe('the models file', () => {
  it('defines the model, its limits and its prices, with effort optional', () =>
    withFile('models.yaml', models(), async (path) => {
      expect(await loadModels(path)).toEqual({
        use: 'one',
        fallback: null,
        triesEach: 2,
        maxTokens: 4096,
        effort: null,
        contextTokens: 60_000,
        callTimeoutMs: 120_000,
        idleTimeoutMs: 120_000,
        stream: true,
        prices: { one: [{ from: '2026-01-01', input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }] },
      });
    }));

  it.each([
    ['callTimeout: 5m', 45_000],
    ['callTimeout: 20s', 20_000],
    ['callTimeout: 10m', 600_000],
    ['callTimeout: 10m\nidleTimeout: 2m', 120_000],
  ])("with the user's %j, lets a stream be silent for %i ms", (text, idleTimeoutMs) =>
    withFile('models.yaml', `version: 1\n${text}\n`, async (modelsFile) =>
      expect(await loadModels(BUNDLED, { modelsFile })).toMatchObject({ idleTimeoutMs }),
    ),
  );

  it("accepts the manual's example of `idleTimeout`", async () => {
    const manual = readFileSync(join(packageRoot(), 'docs', 'claude.md'), 'utf8');
    const [, text = ''] = /^```yaml claude\/models\.yaml\n(.*?)^```/ms.exec(manual) ?? [];
    const loaded = await withFile('models.yaml', text, (modelsFile) => loadModels(BUNDLED, { modelsFile }));
    expect(loaded.idleTimeoutMs).toBe(120_000);
  });

  it('defines the reasoning effort and the prices for long-context calls', () =>
    withFile(
      'models.yaml',
      models(
        'effort: low\n',
        '    - { from: 2026-01-01, input: 1, output: 1, cacheWrite: 1, cacheRead: 1, long: { over: 9, input: 2, output: 2, cacheWrite: 2, cacheRead: 2 } }\n',
      ),
      async (path) => {
        const { effort, prices } = await loadModels(path);
        expect(effort).toBe('low');
        expect(prices.one?.[0]?.long).toEqual({ over: 9, input: 2, output: 2, cacheWrite: 2, cacheRead: 2 });
      },
    ));

  it('loads unchanged from the previous release, including comments', () =>
    withFile(
      'models.yaml',
      [
        '# Which model thinks, and what its tokens cost.',
        'version: 1',
        'use: claude-sonnet-5-5',
        'fallback: claude-sonnet-5',
        'triesEach: 2',
        'maxTokens: 4096',
        'contextTokens: 60000',
        'callTimeout: 2m',
        'stream: true',
        'models:',
        '  claude-sonnet-5-5:',
        '    - { from: 2026-01-01, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }',
        '    - { from: 2026-10-07, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.1 }',
        '  claude-sonnet-5:',
        '    - { from: 2026-01-01, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }',
        '',
      ].join('\n'),
      async (path) =>
        expect(await loadModels(path)).toMatchObject({ use: 'claude-sonnet-5-5', maxTokens: 4096, effort: null }),
    ));

  it('rejects a model without a price, because its calls could not be reserved', async () => {
    expect(await getModelsError(models('fallback: two\n'))).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: ['models.yaml:3:11  `fallback` must be listed in `models` with a price, not `two`.'],
    });
  });

  it.each([
    ['from: 2026-13', 'must be a date like `2026-10-07`'],
    ['from: today', 'must be a date like `2026-10-07`'],
  ])('rejects a price with "%s"', async (from, expectedText) => {
    const { lines } = await getModelsError(
      models('', `    - { ${from}, input: 2, output: 1, cacheWrite: 1, cacheRead: 1 }\n`),
    );
    expect(lines[0]).toContain(expectedText);
  });

  it('requires prices to be sorted by date', async () => {
    const price = (day: string) => `    - { from: ${day}, input: 1, output: 1, cacheWrite: 1, cacheRead: 1 }\n`;
    const { lines } = await getModelsError(models('', price('2026-02-01') + price('2026-01-01')));
    expect(lines[0]).toContain('must be sorted by `from`');
  });

  it.each(['claude-sonnet-5-6', 'claude-opus-5-6'])('ships with a price for %s', async (model) => {
    expect(getPriceAt((await loadModels(BUNDLED)).prices, model, Date.parse('2026-12-21'))).not.toBeNull();
  });

  it('ships with a current price for the default and fallback models', async () => {
    const { use, fallback, prices } = await loadModels(join(packageRoot(), 'agents', 'models.yaml'));
    for (const model of [use, fallback ?? use]) expect(getPriceAt(prices, model, Date.now())).not.toBeNull();
  });
});

describe("the user's models file", () => {
  const price = '[{ from: 2026-01-01, input: 0, output: 0, cacheWrite: 0, cacheRead: 0 }]';
  const load = (path: string) => loadModels(BUNDLED, { modelsFile: path });

  it('changes only the settings and prices that it names', () =>
    withFile('own.yaml', `version: 1\nmaxTokens: 999\nmodels: { claude-opus-5: ${price} }\n`, async (path) => {
      const bundled = await loadModels(BUNDLED);
      expect(await load(path)).toEqual({
        ...bundled,
        maxTokens: 999,
        prices: { ...bundled.prices, 'claude-opus-5': [expect.objectContaining({ input: 0 })] },
      });
    }));

  it.each([
    [['claude-sonnet-5', 'claude-sonnet-5-5'], 'claude-sonnet-5-5', 'claude-sonnet-5'],
    [['claude-sonnet-5-5'], 'claude-sonnet-5-5', null],
    [['claude-sonnet-5-6'], 'claude-sonnet-5-6', 'claude-sonnet-5-5'],
    [['claude-opus-5-5'], 'claude-sonnet-5-6', 'claude-sonnet-5-5'],
  ])('is not needed to stay on the models that `modelIds` lists: %j', async (names, use, fallback) => {
    const modelIds = Object.fromEntries(names.map((name) => [name, 'alias']));
    expect(await loadModels(BUNDLED, { platform: { type: 'anthropic', modelIds } })).toMatchObject({ use, fallback });
  });

  it('has no fallback model if it chooses a model and names no fallback', () =>
    withFile('own.yaml', `version: 1\nuse: local\nmodels: { local: ${price} }\n`, async (path) =>
      expect(await load(path)).toMatchObject({ use: 'local', fallback: null }),
    ));

  it.each([
    ['use: local', 'own.yaml:2:6  `use` must be listed in `models` with a price'],
    [`models: { my model: ${price} }`, 'must be a name of at most 100'],
  ])('is rejected with %s', async (line, expected) => {
    expect((await getLoadError('own.yaml', `version: 1\n${line}\n`, load)).lines[0]).toContain(expected);
  });
});

describe('a prompt file', () => {
  it('has a version, and a name that matches its file name', async () => {
    const shipped = await loadPrompt(join(packageRoot(), 'agents', 'prompts', 'system.md'));
    expect(shipped).toMatchObject({ name: 'system', version: expect.any(Number) });
    expect(shipped.text).toMatch(/^You diagnose for Medic/);
    expect(await getLoadError('system.md', '---\nname: other\nversion: 1\n---\nText\n', loadPrompt)).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: ['system.md:2:7  `name` must be `system` to match the file name.'],
    });
  });
});
