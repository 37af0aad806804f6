import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../src/domain/ids.js';
import { type Deploy, listRunningDeploys, updateDeploys } from '../../../src/source/deploy.js';
import { getPreDeployFailureTime, getRevisionChange } from '../../../src/source/deployed.js';

/**
 * Builds deploys from samples ten seconds apart. `A+` means that revision A was healthy, `A-` that it was failing, and
 * `AB-` that two revisions ran while failing.
 */
function buildDeploys(...samples: readonly string[]): readonly Deploy[] {
  return samples.reduce<readonly Deploy[]>((deploys, sample, at) => {
    const revisions = sample.slice(0, -1).split('');
    const isWell = sample.endsWith('+') ? true : sample.endsWith('-') ? false : null;
    return updateDeploys(deploys, { at: instant(at * 10_000), revisions, isWell });
  }, []);
}
const repeatSample = (sample: string, count: number): readonly string[] => Array.from({ length: count }, () => sample);
const change = (...samples: readonly string[]) => {
  const found = getRevisionChange({ deploys: buildDeploys(...samples), provenMs: 30_000 });
  return (
    found &&
    `${found.good.revision}${found.now.revision}${getPreDeployFailureTime(found, 30_000) ? ' broken before' : ''}`
  );
};

describe('the deploy history', () => {
  it('records how long each revision was healthy, and treats a returning revision as a new deploy', () => {
    const deploys = buildDeploys('A+', 'A+', 'A?', 'A+', 'A+', 'B-', 'A+');
    expect(deploys.map(({ revision, wellMs }) => [revision, wellMs])).toEqual([
      ['A', 20_000],
      ['B', 0],
      ['A', 0],
    ]);
    expect(listRunningDeploys(deploys)).toEqual(deploys.slice(2));
  });

  it('keeps at most 20 revisions', () => {
    const deploys = buildDeploys(...[...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'].map((name) => `${name}+`));
    expect(deploys.map(({ revision }) => revision).join('')).toBe('GHIJKLMNOPQRSTUVWXYZ');
  });
});

describe('the change since the last healthy revision', () => {
  it.each([
    ['a deploy after a good revision', [...repeatSample('A+', 9), 'B-'], 'AB'],
    ['a deploy that reached only some nodes', [...repeatSample('A+', 9), 'AB-', 'AB-'], 'AB'],
    ['a second deploy that did not fix the failure', [...repeatSample('A+', 9), 'B-', 'B-', 'C-'], 'AC'],
    [
      'a deploy made when the service was already failing',
      [...repeatSample('A+', 9), ...repeatSample('A-', 9), 'B-'],
      'AB broken before',
    ],
    [
      'a deploy whose impact appeared before its revision was observed',
      [...repeatSample('A+', 9), 'A-', 'A-', 'B-'],
      'AB',
    ],
  ])('is %s', (_, samples, expected) => expect(change(...samples)).toBe(expected));

  it.each([
    ['only one revision is known', repeatSample('A+', 9)],
    ['the previous revision was never healthy', [...repeatSample('A-', 9), 'B-']],
    ['the running revision has been healthy for an hour', [...repeatSample('A+', 9), ...repeatSample('B+', 362), 'B-']],
  ])('is null when %s', (_, samples) => expect(change(...samples)).toBeNull());
});
