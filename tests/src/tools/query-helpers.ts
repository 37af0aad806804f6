import { createQueryActivities } from '../../../activities/query.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { runInActivityContext } from '../../../app/replay/whatif/activity-context.js';
import { createReadOnlyCheck } from '../../../app/worker/self-scope.js';
import type { ToolsConfig } from '../../../src/config/tools.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { type Call, parseQuery } from '../../../src/domain/diagnosis/query.js';
import { evidenceId, ticketId } from '../../../src/domain/ids.js';
import { formatEvidenceLine } from '../../../src/domain/render/narrative.js';
import { createOverlayStore } from '../../../src/evidence/overlay-store.js';
import { attachTools } from '../../../src/tools/contribution.js';
import { openTools } from '../../../src/tools/open.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { createLampContext } from '../../activities/lamp-subject.js';
import type { Reply } from '../../subjects/tikv/rule-hypotheses.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';

/**
 * Returns helpers that query the tools in a medic.yaml as a TiKV ticket would, through a worker's activity and policy.
 */
export function createQueryHelpers(tools: ToolsConfig) {
  const lamp = {
    ...createLampContext({ on: true, serial: 's' }, '/usr/bin'),
    subject: TIKV,
  } as unknown as SubjectContext;
  const subjectContext: SubjectContext = { ...lamp, ...attachTools(lamp, openTools(tools, process.env)) };
  const evidence = createOverlayStore({});
  const { look } = createQueryActivities({
    subjectContexts: new Map([['tikv', subjectContext]]),
    evidence,
    secrets: [],
    now: Date.now,
    getRefusalReason: createReadOnlyCheck(EMPTY_SELF_SCOPE),
    onQuery: () => {},
  });
  const runQuery = (call: Call): Promise<Evidence> =>
    runInActivityContext('run', () => look({ ticket: ticketId('tikv', 1), id: evidenceId(1), call }));
  return {
    subjectContext,
    ask: runQuery,
    /** Runs a query and returns the evidence line that a ticket would show. */
    tell: async (query: string): Promise<string> => formatEvidenceLine(await runQuery(parseQuery(query)!)),
    async reply(call: Call): Promise<Reply> {
      const { exit, sha256, failure } = await runQuery(call);
      return { call, exit, body: await evidence.get(sha256), failure };
    },
  };
}
