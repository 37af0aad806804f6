import { describe, expect, it } from '@jest/globals';
import { type CardView, printCard } from '../../../app/cli/decision-card.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { buildCard, CARD } from './cards.js';
import { createMockScreen } from './mock-screen.js';

function renderCardLines(view: CardView, columns?: number): string[] {
  const { screen, out } = createMockScreen(columns === undefined ? {} : { columns });
  printCard(view, screen);
  return out();
}

const [STEP] = CARD.status.pending.proposal.steps as [Step];

describe('the decision card', () => {
  it('shows everything needed for a decision within 160 columns', () => {
    expect(renderCardLines(CARD, 160)).toEqual([
      'tikv/7  severity high · opened 2 min ago · waiting for you · expires in 29 min',
      'PROPOSAL #1  start the store tikv-0',
      'symptom   tikv-0 does not answer on its status port (connection refused)',
      'why       H1 process-dead/tikv-0 (0.95): the host shows tikv-0 exited 137, died',
      '            e2 lab$ labctl inspect tikv-0 -> tikv-0 exited 137, died',
      '            e3 lab$ labctl logs tikv-0 -> no line',
      '          ruled out: H2 process-frozen/tikv-0 (e2)',
      'test      e2; the cause would have been refuted by: a process that runs',
      'weighed   process-frozen/tikv-0: refuted, there is no process to be frozen',
      'step 1    lab$ labctl start tikv-0',
      '            needs-approval: policy lab does not pre-approve start-store',
      '            undo: none, restorative: it takes nothing away',
      'effect    tikv-0 runs again',
      'margin    tightest group region-10: 2 of 3 live, 2 needed',
      'facts     tikv-0 process: exited · impaired elsewhere: none',
      'risk      Leaves nothing to roll back.',
      '          Note: none for the others.',
      'no answer a reminder in 10 min, pager and boss notified in 15 min, the plan expires and Medic resumes investigating in',
      '            29 min, nothing will run',
    ]);
  });

  it('shows the same content within 80 columns', () => {
    const lines = renderCardLines(CARD, 80);
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(80);
    expect(lines.slice(2, 5)).toEqual([
      'symptom   tikv-0 does not answer on its status port (connection refused)',
      'why       H1 process-dead/tikv-0 (0.95): the host shows tikv-0 exited 137, died',
      '            e2 lab$ labctl inspect tikv-0 -> tikv-0 exited 137, died',
    ]);
    expect(lines.slice(-2)).toEqual([
      'no answer a reminder in 10 min, pager and boss notified in 15 min, the plan',
      '            expires and Medic resumes investigating in 29 min, nothing will run',
    ]);
    const joinText = (all: readonly string[]) => all.join(' ').replaceAll(/\s+/g, ' ');
    expect(joinText(lines)).toBe(joinText(renderCardLines(CARD, 160)));
  });

  it('starts with what changed since the plan was last seen', () => {
    const lines = renderCardLines(
      buildCard({ changes: ['step 1: tikv-0 process: exited -> running', '#2 was refused'] }),
      80,
    );
    expect(lines.slice(3, 6)).toEqual([
      'changed   since the last review:',
      '          - step 1: tikv-0 process: exited -> running',
      '          - #2 was refused',
    ]);
    expect(renderCardLines(CARD, 80).join('\n')).not.toContain('changed');
  });

  it("shows every command that a step would run, each step's policy decision and rollback, and the author", () => {
    const { proposal, ruling } = CARD.status.pending;
    const remote: Step = {
      ...STEP,
      call: { kind: 'shell', host: 'lab', command: "sh -c 'labctl stop tikv-1; labctl start tikv-1'" },
      inverse: { kind: 'irreversible', why: 'nobody said how this call is taken back' },
    };
    const view = buildCard({
      proposal: { ...proposal, number: 2, by: 'ana', steps: [STEP, remote] },
      steps: [
        { commands: ['labctl start tikv-0'], ruling: ruling! },
        {
          commands: ['labctl stop tikv-1', 'labctl start tikv-1'],
          ruling: { kind: 'forbidden', reason: 'tikv-0 is down', code: 'MEDIC_POLICY_QUORUM' },
        },
      ],
    });
    const lines = renderCardLines(view, 120);
    expect(lines[1]).toBe('PROPOSAL #2  start the store tikv-0 (by ana)');
    const at = lines.findIndex((line) => line.startsWith('step 2'));
    expect(lines.slice(at, at + 5)).toEqual([
      "step 2    lab$ sh -c 'labctl stop tikv-1; labctl start tikv-1'",
      '            runs 1. labctl stop tikv-1',
      '            runs 2. labctl start tikv-1',
      '            forbidden MEDIC_POLICY_QUORUM: tikv-0 is down',
      '            undo: irreversible, nobody said how this call is taken back',
    ]);
    expect(lines).toContain('facts     step 1: tikv-0 process: exited · step 1: impaired elsewhere: none');
  });

  it('shows an HTTP call in full, and the rollback that runs automatically if the repair does harm', () => {
    const limit = (rate: number): Call => ({
      kind: 'http',
      api: 'pd',
      method: 'POST',
      path: '/pd/api/v1/store/4/limit',
      body: `{"type":"add-peer","rate":${rate}}`,
    });
    const step: Step = {
      ...STEP,
      call: limit(15),
      inverse: { kind: 'restore', describe: 'set it to 0.1 a minute', call: limit(0.1) },
    };
    const { proposal, ruling } = CARD.status.pending;
    const call = 'pd POST /pd/api/v1/store/4/limit {"type":"add-peer","rate":15}';
    const lines = renderCardLines(
      buildCard({ proposal: { ...proposal, steps: [step] }, steps: [{ commands: [call], ruling: ruling! }] }),
      120,
    );
    const at = lines.indexOf(`step 1    ${call}`);
    expect(lines.slice(at + 2, at + 4)).toEqual([
      '            undo: set it to 0.1 a minute',
      '              pd POST /pd/api/v1/store/4/limit {"type":"add-peer","rate":0.1}',
    ]);
    expect(lines).toContain('risk      Rolls back automatically if the service gets worse.');
  });

  it('does not wrap lines when piped', () => {
    const wide = renderCardLines(CARD, 160);
    expect(renderCardLines(CARD)).toEqual([...wide.slice(0, -2), `${wide.at(-2)} ${wide.at(-1).trim()}`]);
  });
});
