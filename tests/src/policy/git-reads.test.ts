import { describe, expect, it } from '@jest/globals';
import { type ClassificationRules, classify } from '../../../src/policy/classify.js';
import { CONFIG_SOURCE_GUARD, GIT_CLASSIFIERS } from '../../../src/policy/readers/git.js';
import { PROD } from './cases.js';

const RULES: ClassificationRules = { ...PROD, commandClassifiers: [CONFIG_SOURCE_GUARD, ...GIT_CLASSIFIERS] };
const getCommandKind = (command: string, host = 'source') => {
  const { worst } = classify({ kind: 'shell', host, command }, RULES);
  return worst.kind === 'mutate' && worst.query ? worst.query : worst.kind;
};

describe('git in the source repository of a service', () => {
  it.each([
    'git log --oneline -20 HEAD~3..main -- services/limiter',
    "git log --no-decorate --date=iso --format='%h %ad %an: %s' -n 20 8c1d2e3f4a5b...3f2a9c1d0b7e -- '.'",
    'git --no-pager log -p -S "window" --since=2026-10-01',
    'git diff 8c1d2e3 3f2a9c1 -- "config/über uns.yaml"',
    'git diff --name-only 8c1d2e3 3f2a9c1',
    'git show 3f2a9c1:src/window.lua | head -50',
    'git grep -n "limit + 1" 3f2a9c1 -- src',
    'git blame -L 10,20 3f2a9c1 -- src/window.lua',
    'git ls-tree -r --name-only 3f2a9c1 src',
    'git rev-parse --short main',
    'git merge-base main 3f2a9c1',
    'git describe --tags 3f2a9c1',
  ])('reads: %s', (command) => expect(getCommandKind(command)).toBe('read'));

  it.each([
    'git checkout main',
    'git fetch',
    'git push origin main',
    'git commit -am x',
    'git config core.pager id',
    'git apply x.patch',
    'git branch -D main',
    'git tag v1',
    'git -C /srv/other log',
    'git -c core.pager=id log',
    'git --git-dir=/srv/other log',
    'git log --output=/tmp/x',
    'git log --ext-diff',
    "git log --format='%G?'",
    'git diff --no-index a b',
    'git diff /etc/shadow /dev/null',
    'git diff ../../etc/shadow HEAD',
    'git diff -- a/../../x b',
    'git grep -O id x',
    'git grep --open-files-in-pager=id x',
    'git grep --no-index x',
    'git show $REV',
    'git log | tee /tmp/x',
  ])('is not read-only: %s', (command) => expect(getCommandKind(command)).toBe('mutate'));

  it('needs approval to show a file that may contain secrets', () => {
    expect(getCommandKind('git show HEAD:deploy/.env')).toBe('deploy/.env may contain secrets');
    expect(getCommandKind('git log -p -- secrets.yaml')).toBe('secrets.yaml may contain secrets');
  });

  it('is not read-only on any other host, where its configuration could run arbitrary commands', () => {
    expect(getCommandKind('git log', 'kv-1')).toBe('mutate');
    expect(getCommandKind('ssh kv-1 git log')).toBe('mutate');
  });
});

describe("the host of a service's configuration repository", () => {
  it.each([
    'git log --oneline 8c1d2e3..3f2a9c1 -- apps/shop',
    'git --no-pager diff v1.2 v1.3 2>&1 | head -n 80',
    'git log -3 HEAD; git show 3f2a9c1 | tail -20',
  ])('reads: %s', (command) => expect(getCommandKind(command, 'config-source')).toBe('read'));

  it.each([
    'cat /etc/hostname',
    'head /etc/hostname',
    'head < /etc/hostname',
    'git show HEAD:.env',
    'git log > out',
    'git push origin main',
    'git log $(hostname)',
    'ssh kv-1 uptime',
    'systemctl restart nginx',
  ])("gives no other access to Medic's machine, even with approval: %s", (command) =>
    expect(getCommandKind(command, 'config-source')).toBe('forbidden'),
  );
});
