import type { Subject } from '../../src/subject/protocol.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { ACTIONS } from './actions.js';
import { CAUSES, UPSTREAM_CAUSES } from './causes.js';
import { HEALTH_CHECKS } from './checks.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { HTTP_CLASSIFIERS } from './http-classifiers.js';
import { getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { condenseResponse } from './rules/condense-response.js';
import { createResponseDescriber } from './rules/describe-response.js';
import { getInitialQueries } from './rules/initial-queries.js';
import { RULES, RULES_VERSION } from './rules.js';
import { METRIC_SIGNALS } from './signals.js';
import { summarizeClients } from './state/clients.js';
import { DEFAULT_SETTINGS_CHECK } from './state/default-settings.js';
import { listExpectations } from './state/expectations.js';
import { getIdentityFacts } from './state/identity.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingTikvSources } from './state/sources.js';
import { summarizeTikvState } from './state/summary.js';
import type { TikvState } from './state.js';

/** TiKV with its PD group. */
export const TIKV: Subject<TikvState> = {
  name: 'tikv',
  invariants: HEALTH_CHECKS,
  causes: CAUSES,
  upstream: UPSTREAM_CAUSES,
  actions: ACTIONS,
  commandClassifiers: [...LABCTL.rows, ...TOOL_CLASSIFIERS],
  httpClassifiers: HTTP_CLASSIFIERS,
  rules: RULES,
  rulesVersion: RULES_VERSION,
  quorum: buildQuorumState,
  identity: getIdentityFacts,
  parametersOf: getPlaybookParameters,
  doubts: ({ vitals }, target) =>
    vitals.pd.some(({ name }) => name === target)
      ? [{ invariant: 'pd-members' }]
      : [{ invariant: 'store-reachable' }, { invariant: 'store-has-space', words: ['space', 'full'] }],
  signs: METRIC_SIGNALS,
  firstLooks: getInitialQueries,
  expectations: listExpectations,
  clients: summarizeClients,
  shippedSettings: DEFAULT_SETTINGS_CHECK,
  missingSources: listMissingTikvSources,
  summary: summarizeTikvState,
  describeAnswer: createResponseDescriber(LABCTL),
  condenseAnswer: condenseResponse,
  hostLooks: LABCTL.looks,
  promptContext: PROMPT_CONTEXT,
};
