import { BAD_DEPLOY } from '../domain/diagnosis/cause.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { pickQuote } from '../domain/diagnosis/quote.js';
import type { EvidenceId } from '../domain/ids.js';
import { formatAge } from '../domain/text/age.js';
import { SOURCE_HOST } from '../policy/readers/git.js';
import type { Assessment, CandidateCause, Facts } from '../subject/candidate.js';
import type { FailureMode } from '../subject/failure-mode.js';
import {
  type DeploymentState,
  getPreDeployFailureTime,
  getRevisionChange,
  type RevisionChange,
  shortenRevision,
  type WithDeploymentState,
} from './deployed.js';
import { formatPathArguments } from './revisions.js';
import { ROLL_BACK, rollBack } from './roll-back.js';

export const badDeploy: FailureMode<WithDeploymentState> = {
  id: BAD_DEPLOY,
  title: 'a deployed revision is faulty; the target is that revision',
  explains: 'any',
  diagnose({ state: { deployed }, rivals }) {
    const change = deployed && getRevisionChange(deployed);
    if (!change) return [];
    return [buildNewRevisionCandidate({ deployed, change }, rivals), buildOldRevisionCandidate({ deployed, change })];
  },
  isGone: rollBack.isDone,
};

interface DeployContext {
  readonly deployed: DeploymentState;
  readonly change: RevisionChange;
}

/** Checks take a moment to fail. A revision that stayed healthy for longer than this is linked to a fault only by its age. */
const FAILS_WITHIN_MS = 120_000;

/** Medic blames the newly deployed revision only if the problem began with it, and no other cause explains the problem. */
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
      return refute(id, `no commit between revisions ${good} and ${now} changes this service's files`);
    const since = getPreDeployFailureTime(change, deployed.provenMs);
    if (since) return refute(stateId, `the problem began at ${since}, while ${good} was still running`);
    const other = others.find((one) => !one.isSymptom && one.assess(facts).status === 'supported');
    if (other)
      return { ...buildOpenAssessment(`${other.cause.class} explains the problem`), confidence: 0.2, for: [id] };
    const { wellMs } = change.now;
    if (wellMs > Math.max(FAILS_WITHIN_MS, 2 * deployed.provenMs)) {
      const why = `it is recent, but the service was healthy on it for ${formatAge(wellMs)}, and nothing links it to the problem`;
      return { ...buildOpenAssessment(why), for: [id] };
    }
    const because = `the problem began after ${now} was deployed, and no other cause explains the problem; the service was healthy on ${good}`;
    return {
      status: 'supported',
      confidence: 0.7,
      for: [id, stateId],
      against: [],
      because: because + describeSchemaChange(deployed),
      facts: [
        { text: `the service was healthy on ${good}, and began to fail after this deploy`, evidence: stateId },
        {
          text: 'no other cause explains the problem, and the newest commit is',
          evidence: id,
          quote: pickQuote(log.body.trim().split('\n')[0] ?? ''),
        },
        ...(deployed.changed?.schema.length
          ? [{ text: 'the deploy changed the schema, so the older revision may not read the data', evidence: stateId }]
          : []),
      ],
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

/** If the problem predates the deploy, a rollback would not help, so this must be refuted first. */
function buildOldRevisionCandidate({ deployed, change }: DeployContext): CandidateCause<WithDeploymentState> {
  const good = shortenRevision(change.good.revision);
  return {
    cause: { class: 'other', target: good },
    claim: `the problem already existed in revision ${good}`,
    queries: [],
    assess: ({ stateId }) => {
      const since = getPreDeployFailureTime(change, deployed.provenMs);
      if (since) return { ...buildOpenAssessment(`a check has been failing since ${since}`), for: [stateId] };
      return refute(stateId, `the service was healthy on ${good} until ${change.good.wellAt}`);
    },
  };
}

const describeSchemaChange = ({ changed }: DeploymentState): string =>
  changed && changed.schema.length > 0
    ? `. The deploy changed the schema (${changed.schema.join(', ')}), so a person must decide whether the older revision can still read the data`
    : '';

const refute = (evidence: EvidenceId, because: string): Assessment => ({
  status: 'refuted',
  confidence: 0.05,
  for: [],
  against: [evidence],
  because,
});

const buildOpenAssessment = (because: string): Assessment => ({
  status: 'open',
  confidence: 0.3,
  for: [],
  against: [],
  because,
});

/** There is none if the older revision might not read the newer one's data, or without a deploy command. */
function buildRollbackRepair({ deployed, change }: DeployContext): Pick<CandidateCause<WithDeploymentState>, 'repair'> {
  const { source, changed } = deployed;
  if (!source.deploy || !changed || changed.schema.length > 0) return {};
  const [now, good] = [shortenRevision(change.now.revision), shortenRevision(change.good.revision)];
  return {
    repair: {
      title: `roll back to ${good}`,
      wouldHaveRefuted: `evidence that no commit between ${good} and ${now} affects this service`,
      effect: `${good} replaces ${now}`,
      risk: `the changes in ${now} are gone until a fix is deployed; the schema has not changed`,
      steps: [{ kind: 'action', action: ROLL_BACK, target: now }],
    },
  };
}

export const buildCommitsQuery = ({ source }: DeploymentState, { good, now }: RevisionChange): ShellCall =>
  buildSourceHostCall(
    `git log --no-decorate --date=iso --format='%h %ad %an: %s' -n 20 ${shortenRevision(good.revision)}...${shortenRevision(now.revision)} -- ${formatPathArguments(source)}`,
  );

export const buildDiffQuery = (
  { source }: DeploymentState,
  { good, now }: RevisionChange,
  paths: readonly string[],
): ShellCall =>
  buildSourceHostCall(
    `git diff ${shortenRevision(good.revision)} ${shortenRevision(now.revision)} -- ${formatPathArguments(source, paths)}`,
  );

const buildSourceHostCall = (command: string): ShellCall => ({ kind: 'shell', host: SOURCE_HOST, command });
