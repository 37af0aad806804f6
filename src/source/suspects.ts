import { BAD_DEPLOY } from '../domain/diagnosis/cause.js';
import type { ShellCall } from '../domain/diagnosis/query.js';
import { SOURCE_HOST } from '../policy/readers/git.js';
import type { Assessment, DiagnosisRule, Facts, CandidateCause } from '../subject/protocol.js';
import { brokenBefore, type Change, getRevisionChange, type Deployed, short, type WithDeployed } from './deployed.js';
import { formatPathArguments } from './revisions.js';
import { ROLL_BACK } from './roll-back.js';

type Rule = DiagnosisRule<WithDeployed>;

/**
 * Adds the latest deploy as a candidate cause to each of a subject's rules. Also adds a fallback rule for violations
 * that no other rule explains.
 */
export const withDeploys = (rules: readonly Rule[]): readonly Rule[] => [
  ...rules.map((rule) => ({
    ...rule,
    suspects: (target: string, picture: WithDeployed) => addDeployCandidates(rule.suspects(target, picture), picture),
  })),
  {
    name: 'since-a-deploy',
    matches: (violations) => (violations.length > 0 ? 'cluster' : null),
    suspects: (_, picture) => addDeployCandidates([], picture),
  },
];

function addDeployCandidates(
  others: readonly CandidateCause<WithDeployed>[],
  { deployed }: WithDeployed,
): readonly CandidateCause<WithDeployed>[] {
  const change = deployed && getRevisionChange(deployed);
  return change ? [...others, newRevision({ deployed, change }, others), oldRevision({ deployed, change })] : others;
}

interface Deploying {
  readonly deployed: Deployed;
  readonly change: Change;
}

/**
 * The candidate cause that the new revision broke the service. It is supported only if nothing else explains the
 * problem.
 */
function newRevision(of: Deploying, others: readonly CandidateCause<WithDeployed>[]): CandidateCause<WithDeployed> {
  const { deployed, change } = of;
  const [now, good] = [short(change.now.revision), short(change.good.revision)];
  const commits = buildCommitsQuery(deployed, change);
  const cause = { class: BAD_DEPLOY, target: now };
  const assess = (facts: Facts<WithDeployed>): Assessment => {
    const { answer, pictureId } = facts;
    const log = answer(commits);
    if (log?.evidence.exit !== 0) return open('what was deployed is not known');
    const id = log.evidence.id;
    if (log.body.trim() === '') return { ...refuted, against: [id], because: `${now} changes nothing of this service` };
    const since = brokenBefore(change, deployed.provenMs);
    if (since)
      return { ...refuted, against: [pictureId], because: `it was so since ${since}, while ${good} still ran` };
    const other = others.find((one) => one.assess(facts).status === 'supported');
    if (other) return { ...open(`${other.cause.class} explains it`), confidence: 0.2, for: [id] };
    const because = `it began after ${now} was deployed, and nothing else explains it; ${good} was good`;
    return {
      status: 'supported',
      confidence: 0.7,
      for: [id, pictureId],
      against: [],
      because: because + describeSchemaChange(deployed),
    };
  };
  return { cause, claim: `${now}, which was deployed last, does not work`, looks: [commits], assess, ...buildRollbackRepair(of) };
}

/**
 * The competing hypothesis that the problem predates the deploy, so a rollback would not help. It must be refuted
 * before rolling back.
 */
function oldRevision({ deployed, change }: Deploying): CandidateCause<WithDeployed> {
  const good = short(change.good.revision);
  return {
    cause: { class: 'other', target: good },
    claim: `it was already so with ${good}`,
    looks: [],
    assess: ({ pictureId }) => {
      const since = brokenBefore(change, deployed.provenMs);
      if (since) return { ...open(`something was broken since ${since}`), for: [pictureId] };
      return { ...refuted, against: [pictureId], because: `with ${good} all was well until ${change.good.wellAt}` };
    },
  };
}

const describeSchemaChange = ({ changed }: Deployed): string =>
  changed && changed.schema.length > 0
    ? `. The schema changed with it (${changed.schema.join(', ')}), and whether the older revision can read the data is for a person to say`
    : '';

const refuted = { status: 'refuted', confidence: 0.05, for: [], against: [] } as const;
const open = (because: string): Assessment => ({ status: 'open', confidence: 0.3, for: [], against: [], because });

/**
 * Returns the rollback repair. There is none if the older revision might be unable to read the newer one's data, or if
 * no deploy command is configured.
 */
function buildRollbackRepair({ deployed, change }: Deploying): Pick<CandidateCause<WithDeployed>, 'cure'> {
  const { source, changed } = deployed;
  if (!source.deploy || !changed || changed.schema.length > 0) return {};
  const [now, good] = [short(change.now.revision), short(change.good.revision)];
  return {
    cure: {
      title: `roll back to ${good}`,
      wouldHaveRefuted: `no commit between ${good} and ${now} that touches this service`,
      effect: `${good} runs again, in the place of ${now}`,
      risk: 'what came with the newer revision is gone until it is mended; the schema is the same in both',
      steps: [{ kind: 'action', action: ROLL_BACK, target: now }],
    },
  };
}

/** Builds the query that lists the commits deployed since the last good revision. */
export const buildCommitsQuery = ({ source }: Deployed, { good, now }: Change): ShellCall =>
  onSource(
    `git log --no-decorate --date=iso --format='%h %ad %an: %s' -n 20 ${short(good.revision)}...${short(now.revision)} -- ${formatPathArguments(source)}`,
  );

/** Builds the query that shows how the deploy changed the given files of the service. */
export const buildDiffQuery = ({ source }: Deployed, { good, now }: Change, paths: readonly string[]): ShellCall =>
  onSource(`git diff ${short(good.revision)} ${short(now.revision)} -- ${formatPathArguments(source, paths)}`);

const onSource = (command: string): ShellCall => ({ kind: 'shell', host: SOURCE_HOST, command });
