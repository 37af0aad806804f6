import type { AgentReport } from '../domain/agents/agent-report.js';
import type { Reasoner } from './reasoner.js';
import { rulesSha } from './rules.js';

/** Has no more to say than what the tools of an agent found, which is the last evidence: what is left without a model. */
export function createReportReasoner(): Reasoner {
  return {
    name: 'rules',
    async reason({ evidence }, { body }) {
      const last = evidence.at(-1);
      const { summary } = JSON.parse(last ? await body(last.id) : '{}') as Partial<AgentReport>;
      return {
        nextStep: { kind: 'escalate', why: summary ?? 'nothing was examined' },
        ...{ hypotheses: [], reasoner: 'rules', model: null, requestId: null, promptSha: rulesSha('report-1') },
        usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
      };
    },
  };
}
