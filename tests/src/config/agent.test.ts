import { describe, expect, it } from '@jest/globals';
import { loadAgent } from '../../../src/config/agent.js';
import type { Action } from '../../../src/subject/action.js';
import { listActionsInScope } from '../../../src/subject/agent-scope.js';
import { definePlugin } from '../../support/diagnosis.js';
import { getLoadError, withFile } from './config-file.js';

const HEAD = `name: triage
version: 3
subject: tikv
actions: [start-store]
looks: {apis: [pd], programs: [labctl]}
limits: {turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0.5, wall: 90m}
`;
const getAgentError = (text: string) => getLoadError('triage.md', text, loadAgent);

describe('an agent file', () => {
  it('defines scope and limits in its front matter, followed by the runbook', () =>
    withFile('triage.md', `---\n${HEAD}---\n\n# Triage\n\nLook first.\n\n---\n\nThen act.\n`, async (path) => {
      const { sha256, ...agent } = await loadAgent(path);
      expect(sha256).toMatch(/^[0-9a-f]{64}$/);
      expect(agent).toEqual({
        name: 'triage',
        version: 3,
        subject: 'tikv',
        actions: ['start-store'],
        looks: { apis: ['pd'], programs: ['labctl'] },
        limits: { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0.5, wallMs: 5_400_000 },
        runbook: '# Triage\n\nLook first.\n\n---\n\nThen act.',
      });
    }));

  it('changes its hash when only the runbook changes', async () => {
    const getAgentHash = (runbook: string) =>
      withFile('triage.md', `---\n${HEAD}---\n${runbook}`, async (path) => (await loadAgent(path)).sha256);
    expect(await getAgentHash('Look first.')).not.toBe(await getAgentHash('Act first.'));
  });

  it('loads with CRLF line endings', () =>
    withFile('triage.md', `---\n${HEAD}---\nRun.\n`.replaceAll('\n', '\r\n'), async (path) => {
      expect((await loadAgent(path)).runbook).toBe('Run.');
    }));

  it.each([
    ['missing front matter', '# Triage\n', 'triage.md:1:1  The file must begin with a `---` line.'],
    [
      'unterminated front matter',
      `---\n${HEAD}# Triage\n`,
      'triage.md:1:1  The front matter has no closing `---` line.',
    ],
    [
      'front matter in a language other than YAML',
      `---js\nmodule.exports = process.exit(7)\n---\n`,
      'triage.md:1:1  The front matter has no closing `---` line.',
    ],
  ])('is rejected for %s', async (_what, text, line) => {
    expect(await getAgentError(text)).toEqual({ code: 'MEDIC_CONFIG_SYNTAX', lines: [line] });
  });

  it.each([
    [
      'a duration without a unit',
      'wall: 90m',
      'wall: 90',
      'triage.md:7:68  `limits.wall` must be a duration like `30s` or `1h`, not `90`.',
    ],
    [
      'a duration in words',
      'wall: 90m',
      'wall: long',
      'triage.md:7:68  `limits.wall` must be a duration like `30s` or `1h`, not `long`.',
    ],
    ['a negative limit', 'acts: 4', 'acts: -1', 'triage.md:7:38  `limits.acts` must be at least 0, not `-1`.'],
    ['a limit of zero turns', 'turns: 30', 'turns: 0', 'triage.md:7:17  `limits.turns` must be at least 1, not `0`.'],
    [
      'a name that differs from the file name',
      'name: triage',
      'name: other',
      'triage.md:2:7  `name` must be `triage` to match the file name.',
    ],
  ])('is rejected for %s, with line numbers counted from the top of the file', async (_what, good, bad, line) => {
    expect(await getAgentError(`---\n${HEAD.replace(good, bad)}---\n`)).toEqual({
      code: 'MEDIC_CONFIG_INVALID',
      lines: [line],
    });
  });
});

describe("an agent's actions", () => {
  const actions = [
    { name: 'start-store' },
    { name: 'fail-over' },
    { name: 'tidy/1', playbookStep: {} },
  ] as Action<null>[];
  const listActions = (head: string, service = definePlugin({ actions })) =>
    withFile('triage.md', `---\n${head}---\n`, async (path) => listActionsInScope(await loadAgent(path), service));

  it.each([
    ['all that the service declares, if it lists none', /actions.*\n/, '', ['start-store', 'fail-over']],
    ['those that it lists', '', '', ['start-store']],
    ['none, if its list is empty', 'start-store', '', []],
    ['none, if it handles no service', /subject.*\nactions.*\n/, '', []],
  ])('are %s', async (_, from, to, expected) => {
    expect(await listActions(HEAD.replace(from, to))).toEqual(expected);
  });

  it("include a plug-in's, even if it lists only others", async () => {
    const plugin = definePlugin({ actions: actions.slice(1, 2), isUserDefined: true });
    expect(await listActions(HEAD, plugin)).toEqual(['start-store', 'fail-over']);
  });
});

describe('the default agent', () => {
  it('may read PD and status ports, within limits', async () => {
    const agent = await loadAgent(new URL('../../../agents/on-call-triage.md', import.meta.url).pathname);
    expect(agent).toMatchObject({
      name: 'on-call-triage',
      subject: 'tikv',
      looks: {
        apis: ['pd', 'tikv-status', 'redis', 'limiter'],
        programs: [],
      },
      limits: { turns: 30, looks: 60, acts: 4, wallMs: 3_600_000 },
    });
    expect(agent.runbook).toMatch(/^# On-call triage\n/);
  });
});
