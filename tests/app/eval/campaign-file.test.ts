import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadLabs } from '../../../app/cli/eval-plan.js';
import { contentFiles } from '../../../app/config/content.js';
import { parseCampaign } from '../../../app/eval/campaign-file.js';
import { planTrials } from '../../../app/eval/scoring/campaign.js';
import { loadModels } from '../../../src/config/models.js';
import { packageRoot } from '../../../src/util/package-root.js';

const faults = await loadLabs();
const read = (text: string, path = 'weekly.yaml') => parseCampaign({ path, text }, faults);

const TEXT = `version: 1
name: weekly
subject: tikv
faults: [node_kill]
arms:
  - { operator: rules, repeats: 4 }
`;
const getParseError = (text: string) => {
  try {
    return read(text);
  } catch (error) {
    return (error as Error).message;
  }
};

describe('a campaign', () => {
  it('plans every fault that it names, for each bundled campaign', () => {
    const folder = join(packageRoot(), 'campaigns');
    for (const name of readdirSync(folder).filter((file) => file.endsWith('.yaml'))) {
      const campaign = read(readFileSync(join(folder, name), 'utf8'), name);
      const planned = new Set(planTrials(campaign).map(({ fault }) => fault));
      // The reference result was measured without control trials.
      const controls = name === 'reference.yaml' ? [] : ['none'];
      expect([...planned].sort()).toEqual([...campaign.faults, ...controls].sort());
    }
  });

  it('loads from the example in the manual, whose model has a price', async () => {
    const manual = readFileSync(join(packageRoot(), 'campaigns', 'README.md'), 'utf8');
    const [, text = ''] = /^```yaml campaigns\/weekly\.yaml\n(.*?)^```/ms.exec(manual) ?? [];
    const { prices } = await loadModels(contentFiles().modelsFile);
    const models = read(text).arms.flatMap(({ model }) => model ?? []);
    expect(models.map((model) => Object.keys(prices).includes(model))).toEqual([true]);
  });

  it('plans transient and lookalike faults alongside its own faults', () => {
    const planned = planTrials(read(`${TEXT}transients: 20%\nlookalikes: 30%\n`)).map(({ fault }) => fault);
    expect(planned.sort()).toEqual([
      ...['crash_loop', 'crash_loop', 'node_kill', 'node_kill', 'node_kill', 'node_kill', 'none', 'none', 'none'],
      ...['process_pause', 'process_pause', 'transient_pause', 'transient_pause', 'transient_pause'],
    ]);
  });

  it('plans the faults of its own fault files, which are found next to it', () => {
    const path = join(packageRoot(), 'bench', 'unlisted.yaml');
    const planned = planTrials(read(readFileSync(path, 'utf8'), path)).map(({ fault }) => fault);
    expect(new Set(planned).size).toBe(80);
    expect(planned).toContain('size-written-in-kubernetes-units');
  });

  it('uses only decoys that exist as faults', () => {
    for (const { faults: all, decoys } of faults.values())
      for (const { alike, passing } of Object.values(decoys))
        expect([...alike.flat(), ...passing].filter((name) => !all.some((fault) => fault.name === name))).toEqual([]);
  });

  it.each([
    [TEXT.replace('node_kill', 'node_kil'), 'weekly.yaml:4:10'],
    [TEXT.replace('rules,', 'rules, model: opus,'), 'has a `model`, which is valid only with `operator: claude`'],
    [TEXT.replace('rules,', 'rules, prompt: mine.md,'), 'has a `prompt`, which is valid only with `operator: claude`'],
    [TEXT.replace('rules,', 'recorded,'), 'must set both `operator: recorded` and `answersOf`, or neither'],
    [
      TEXT.replace('rules,', 'recorded, answersOf: weekly,'),
      'must be a campaign name and the name of an entry in its `arms`, such as `weekly/claude`',
    ],
    [`${TEXT}faultFiles: [missing.yaml]\n`, 'missing.yaml  there is no such file'],
    [TEXT.replace('node_kill', 'none'), 'has no faults to test'],
    [`${TEXT}lookalikes: 80%\n`, 'leaves too few trials for the faults under test'],
  ])('is rejected with an error that identifies the mistake: %#', (text, expectedText) => {
    expect(getParseError(text)).toContain(expectedText);
  });
});
