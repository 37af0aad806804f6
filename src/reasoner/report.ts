import type { AgentReport } from '../domain/agents/agent-report.js';
import type { Reasoner } from './reasoner.js';
import { hashRulesVersion } from './rules.js';

export const REPORT_RULES_VERSION = 'report-1';

/** The fallback for an agent without a model. It escalates with the findings in the last evidence item. */
export function createReportReasoner(): Reasoner {
  return {
    name: 'rules',
    async reason({ evidence }, { body }) {
      const last = evidence.at(-1);
      const { summary } = JSON.parse(last ? await body(last.id) : '{}') as Partial<AgentReport>;
      return {
        nextStep: { kind: 'escalate', why: summary ?? 'nothing was examined' },
        hypotheses: [],
        reasoner: 'rules',
        model: null,
        requestId: null,
        promptSha: hashRulesVersion(REPORT_RULES_VERSION),
        usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
      };
    },
  };
}
