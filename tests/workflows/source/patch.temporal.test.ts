import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { SOURCE_HOST } from '../../../src/policy/readers/git.js';
import { buildPrompt } from '../../../src/reasoner/claude/prompt.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import type { ServiceDefinition } from '../../../src/subject/definition.js';
import { MESSAGES, type TicketStatus } from '../../../workflows/contract.js';
import { AGENT, createTestReasoner } from '../../src/reasoner/claude/fixtures.js';
import {
  buildToolCall,
  getLastMessageText,
  type MessagesApi,
  type ReceivedModelRequest,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../../support/messages-api.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { queryStatus, queryTimeline, type TicketHandle, waitForPhase, withTicket } from '../ticket-run.js';
import { type SmallService, setUpBadDeploy } from './small-service.js';

const temporal = withTemporal();
let service: SmallService;
let api: MessagesApi;
beforeAll(async () => {
  api = await serveMessagesApi(script);
});
afterAll(() => api.close());
afterEach(() => service.close());

const diffTo = (line: string) =>
  `--- a/limiter/window.js\n+++ b/limiter/window.js\n@@ -1 +1 @@\n-calls => calls.length <= 3\n+${line}\n`;
const FIXED_LINE = 'calls => calls.length < 3';

/** A mock Claude that reads the diff and proposes a patch that does not apply, followed by one that does. */
function script(request: ReceivedModelRequest): ScriptedResponse {
  const messageText = getLastMessageText(request);
  const [, revision = ''] = /running revision ([0-9a-f]{12})/.exec(messageText) ?? [];
  const isSecond = messageText.includes('the patch does not apply');
  const cause = { class: 'bad-deploy', target: revision };
  const other = { class: 'other', target: 'clients' };
  const supportingEvidence = { for: ['e2'], against: [], because: 'it compares with <= where < was' };
  const refuted = { for: [], against: ['e2'], because: 'the code alone explains it' };
  return respondWith(
    buildToolCall('update_hypotheses', {
      updates: [
        { cause, claim: 'off by one', status: 'supported', confidence: 0.9, ...supportingEvidence },
        { cause: other, claim: 'the clients cheat', status: 'refuted', confidence: 0.05, ...refuted },
      ],
    }),
    buildToolCall('propose', {
      title: 'compare with <',
      cause,
      evidence: ['e2'],
      test: { evidence: 'e2', wouldHaveRefuted: 'a window that was not touched' },
      alternative: { cause: other, why: 'the code alone explains it' },
      effect: 'three calls pass',
      risk: 'none',
      steps: [
        {
          kind: 'patch',
          describe: 'count the newest call once',
          revision,
          target: revision,
          diff: isSecond ? diffTo(FIXED_LINE) : diffTo(FIXED_LINE).replace('<= 3', '<= 5'),
        },
      ],
    }),
  );
}

function claude({ modes, actions, promptContext }: ServiceDefinition<unknown>): Reasoner {
  const catalogue = {
    causes: modes.map(({ id, title }) => ({ class: id, title })),
    actions: actions.map(({ name, cures }) => ({ name, cures, capacity: false })),
    upstream: [],
    reaches: [],
    hosts: ['app-1', SOURCE_HOST],
    apis: [],
    programs: [],
    context: promptContext,
  };
  const prompt = buildPrompt({ system: { name: 'system', version: 1, text: 'Think.' }, agent: AGENT, catalogue });
  return createTestReasoner({ api, changes: { prompt, now: Date.now } });
}

const TEST_SCRIPT = `const mayPass = eval(require('fs').readFileSync('window.js', 'utf8'));
if (!mayPass([1, 2]) || mayPass([1, 2, 3])) throw new Error('three calls may pass');
`;
const hasSandbox = spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;

type Pending = NonNullable<TicketStatus['pending']>;

/** Waits for an approval request and returns it. */
const waitForProposal = (
  ticket: TicketHandle,
  isExpected: (pending: Pending) => boolean = () => true,
): Promise<Pending> =>
  until(
    'a question',
    async () => {
      const { phase, pending } = await queryStatus(ticket);
      return phase === 'awaiting-approval' && pending?.expiresAt && isExpected(pending) ? pending : undefined;
    },
    { deadlineMs: 60_000 },
  );

async function approve(ticket: TicketHandle, { proposal, basisHash }: Pending): Promise<void> {
  const decision = { proposal: proposal.id, basisHash, answer: 'approve', by: 'ana', note: 'deployed' };
  await ticket.executeUpdate(MESSAGES.decide, { args: [decision] });
}

describe('a patch', () => {
  it('is tested in a copy, applied and deployed only by operators, and verified', async () => {
    service = await setUpBadDeploy({
      reasoner: claude,
      also: { 'limiter/test.js': TEST_SCRIPT },
      source: { test: 'node test.js' },
    });
    const { repository, bad } = service;
    const short = bad.slice(0, 12);
    await withTicket(temporal, service, async (ticket) => {
      const first = await waitForProposal(ticket);
      const refusals = (await queryTimeline(ticket)).flatMap((event) => (event.type === 'ruled' ? [event.ruling] : []));
      expect(refusals[0]).toMatchObject({ kind: 'forbidden', code: 'MEDIC_POLICY_PATCH' });
      expect(refusals[0]?.reason).toContain(`the patch does not apply to ${short}: exit 1, error: patch failed`);

      const [step] = first.proposal.steps;
      const tested = hasSandbox ? ', and `node test.js` passes with the patch' : '; not tested: ';
      expect(first.steps?.[0]?.trial?.[0]).toContain(`the patch applies to ${short}${tested}`);
      expect(first.steps?.[0]?.trial?.slice(1).join('\n')).toBe(diffTo(FIXED_LINE).trimEnd());
      expect(repository.git('status', '--porcelain')).toBe('');

      await approve(ticket, first);
      const again = await waitForProposal(ticket, ({ changes = [] }) => changes.length > 0);
      expect(again.changes?.join('\n')).toContain(`currently running ${short}`);
      expect(service.deployedRevision()).toBe(bad);

      writeFileSync(join(repository.beside, 'x.patch'), step?.patch?.diff ?? '');
      repository.git('apply', '--recount', join(repository.beside, 'x.patch'));
      service.deploy(repository.commit('Count the newest call once', {}));
      await approve(ticket, again);
      await waitForPhase(ticket, 'resolved');
    });
  }, 180_000);
});
