import { BAD_DEPLOY } from '../domain/diagnosis/cause.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { SOURCE_HOST } from '../policy/readers/git.js';
import type { Assessment, CandidateCause, DiagnosisRule, Facts } from '../subject/diagnosis-rule.js';
import {
  type DeploymentState,
  getPreDeployFailureTime,
  getRevisionChange,
  type RevisionChange,
  shortenRevision,
  type WithDeploymentState,
} from './deployed.js';
import { formatPathArguments } from './revisions.js';
import { ROLL_BACK } from './roll-back.js';

type Rule = DiagnosisRule<WithDeploymentState>;

/**
 * Adds the latest deploy as a candidate cause to each of a service's diagnosis rules. Also adds a fallback rule for
 * failing checks that no other rule explains.
 */
export const withDeployCandidates = (rules: readonly Rule[]): readonly Rule[] => [
  ...rules.map(
    (rule): Rule => ({
      ...rule,
      candidates: (target, state, violations) => addDeployCandidates(rule.candidates(target, state, violations), state),
    }),
  ),
  {
    name: 'since-a-deploy',
    matches: (violations) => (violations.length > 0 ? 'cluster' : null),
    candidates: (_, state) => addDeployCandidates([], state),
  },
];

function addDeployCandidates(
  others: readonly CandidateCause<WithDeploymentState>[],
  { deployed }: WithDeploymentState,
): readonly CandidateCause<WithDeploymentState>[] {
  const change = deployed && getRevisionChange(deployed);
  if (!change) return others;
  const deploy = buildNewRevisionCandidate({ deployed, change }, others);
  return [
    ...others.map((other) => (other.isSymptom ? rankBelow(other, deploy) : other)),
    deploy,
    buildOldRevisionCandidate({ deployed, change }),
  ];
}

/**
 * Cap on the confidence in a candidate cause that only restates a failing check. The cap applies while the evidence
 * points to a faulty deploy, so that the deploy ranks higher.
 */
const MAX_SYMPTOM_CONFIDENCE = 0.5;

const rankBelow = (
  symptom: CandidateCause<WithDeploymentState>,
  deploy: CandidateCause<WithDeploymentState>,
): CandidateCause<WithDeploymentState> => ({
  ...symptom,
  assess(facts) {
    const assessment = symptom.assess(facts);
    if (deploy.assess(facts).status !== 'supported') return assessment;
    return { ...assessment, confidence: Math.min(assessment.confidence, MAX_SYMPTOM_CONFIDENCE) };
  },
});

interface DeployContext {
  readonly deployed: DeploymentState;
  readonly change: RevisionChange;
}

/**
 * Builds the hypothesis that the newly deployed revision broke the service. Medic accepts it only if no other cause
 * explains the problem.
 */
function buildNewRevisionCandidate(
  deployContext: DeployContext,
  others: readonly CandidateCause<WithDeploymentState>[],
): CandidateCause<WithDeploymentState> {
  const { deployed, change } = deployContext;
  const [now, good] = [shortenRevision(change.now.revision), shortenRevision(change.good.revision)];
  const commits = buildCommitsQuery(deployed, change);
  const cause = { class: BAD_DEPLOY, target: now };
  const assess = (facts: Facts<WithDeploymentState>): Assessment => {
    const { getResponse, stateId } = facts;
    const log = getResponse(commits);
    if (log?.evidence.exit !== 0) return buildOpenAssessment('the deployed commits are not known');
    const id = log.evidence.id;
    if (log.body.trim() === '')
      return {
        ...REFUTED_ASSESSMENT,
        against: [id],
        because: `no commit between revisions ${good} and ${now} changes this service's files`,
      };
    const since = getPreDeployFailureTime(change, deployed.provenMs);
    if (since)
      return {
        ...REFUTED_ASSESSMENT,
        against: [stateId],
        because: `the problem began at ${since}, while ${good} was still running`,
      };
    const other = others.find((one) => !one.isSymptom && one.assess(facts).status === 'supported');
    if (other)
      return { ...buildOpenAssessment(`${other.cause.class} explains the problem`), confidence: 0.2, for: [id] };
    const because = `the problem began after ${now} was deployed, and no other cause explains the problem; the service was healthy on ${good}`;
    return {
      status: 'supported',
      confidence: 0.7,
      for: [id, stateId],
      against: [],
      because: because + describeSchemaChange(deployed),
    };
  };
  return {
    cause,
    claim: `the latest deployed revision, ${now}, is faulty`,
    queries: [commits],
    assess,
    ...buildRollbackRepair(deployContext),
  };
}

/**
 * Builds the competing hypothesis that the problem predates the deploy, in which case a rollback would not help. It
 * must be refuted before rolling back.
 */
function buildOldRevisionCandidate({ deployed, change }: DeployContext): CandidateCause<WithDeploymentState> {
  const good = shortenRevision(change.good.revision);
  return {
    cause: { class: 'other', target: good },
    claim: `the problem already existed in revision ${good}`,
    queries: [],
    assess: ({ stateId }) => {
      const since = getPreDeployFailureTime(change, deployed.provenMs);
      if (since) return { ...buildOpenAssessment(`a check has been failing since ${since}`), for: [stateId] };
      return {
        ...REFUTED_ASSESSMENT,
        against: [stateId],
        because: `the service was healthy on ${good} until ${change.good.wellAt}`,
      };
    },
  };
}

const describeSchemaChange = ({ changed }: DeploymentState): string =>
  changed && changed.schema.length > 0
    ? `. The deploy changed the schema (${changed.schema.join(', ')}), so a person must decide whether the older revision can still read the data`
    : '';

const REFUTED_ASSESSMENT = { status: 'refuted', confidence: 0.05, for: [], against: [] } as const;
const buildOpenAssessment = (because: string): Assessment => ({
  status: 'open',
  confidence: 0.3,
  for: [],
  against: [],
  because,
});

/**
 * Returns the rollback repair. There is none if the older revision might be unable to read the newer one's data, or if
 * no deploy command is configured.
 */
function buildRollbackRepair({ deployed, change }: DeployContext): Pick<CandidateCause<WithDeploymentState>, 'repair'> {
  const { source, changed } = deployed;
  if (!source.deploy || !changed || changed.schema.length > 0) return {};
  const [now, good] = [shortenRevision(change.now.revision), shortenRevision(change.good.revision)];
  return {
    repair: {
      title: `roll back to ${good}`,
      wouldHaveRefuted: `evidence that no commit between ${good} and ${now} affects this service`,
      effect: `${good} replaces ${now}`,
      risk: 'the service runs without the changes in the newer revision until a fix is deployed; the schema has not changed',
      steps: [{ kind: 'action', action: ROLL_BACK, target: now }],
    },
  };
}

/** Builds the query that lists the commits deployed since the last good revision. */
export const buildCommitsQuery = ({ source }: DeploymentState, { good, now }: RevisionChange): ShellCall =>
  buildSourceHostCall(
    `git log --no-decorate --date=iso --format='%h %ad %an: %s' -n 20 ${shortenRevision(good.revision)}...${shortenRevision(now.revision)} -- ${formatPathArguments(source)}`,
  );

/** Builds the query that shows how the deploy changed the given files of the service. */
export const buildDiffQuery = (
  { source }: DeploymentState,
  { good, now }: RevisionChange,
  paths: readonly string[],
): ShellCall =>
  buildSourceHostCall(
    `git diff ${shortenRevision(good.revision)} ${shortenRevision(now.revision)} -- ${formatPathArguments(source, paths)}`,
  );

const buildSourceHostCall = (command: string): ShellCall => ({ kind: 'shell', host: SOURCE_HOST, command });
