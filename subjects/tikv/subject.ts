import type { Subject } from '../../src/subject/protocol.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { ACTIONS } from './actions.js';
import { CAUSES, UPSTREAM_CAUSES } from './causes.js';
import { TOOL_CLASSIFIERS } from './command-rows.js';
import { HTTP_CLASSIFIERS } from './http-rows.js';
import { HEALTH_CHECKS } from './invariants.js';
import { summarizeClients } from './picture/clients.js';
import { listExpectations } from './picture/expectations.js';
import { getIdentityFacts } from './picture/identity.js';
import { buildQuorumState } from './picture/quorum-picture.js';
import { DEFAULT_SETTINGS_CHECK } from './picture/shipped-settings.js';
import { listMissingTikvSources } from './picture/sources.js';
import { summarizeTikvState } from './picture/summary.js';
import type { TikvState } from './picture.js';
import { getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { condenseResponse } from './rules/condense-answer.js';
import { createResponseDescriber } from './rules/describe-answer.js';
import { getInitialQueries } from './rules/first-looks.js';
import { RULES, RULES_VERSION } from './rules.js';
import { METRIC_SIGNALS } from './signs.js';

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
