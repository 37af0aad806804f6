import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/protocol.js';
import { assessCutOff, assessDead, assessFrozen, assessStopped } from '../../shared/processes/assess.js';
import { describeCrashLoop } from '../../shared/processes/relapse.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { redisCall } from '../commands.js';
import { bestReplica, getFailoverStatus } from '../picture/failover.js';
import { nodeNamed, serverNamed, watchedAs } from '../picture/look-up.js';
import { whyNotStart } from '../picture/persistence.js';
import type { Reach, RedisState } from '../picture.js';
import { getProcessCommands } from '../processes.js';
import { getEvidenceId, getNodeFacts, getNodeLog, type RedisFacts } from './answers.js';
import { resume, start, takeOver } from './cures.js';

type RedisCandidate = CandidateCause<RedisState>;

/** Lists the mutually exclusive reasons why a server or Sentinel may not be responding, most likely first. */
export function listNodeCandidates(node: Target, picture: RedisState): readonly RedisCandidate[] {
  const { status, log } = getProcessCommands(picture, node);
  const suspect = (name: CauseName, claim: string, assess: RedisCandidate['assess']): RedisCandidate => ({
    ...{ cause: { class: name, target: node }, claim, looks: [status, redisCall(node, 'PING')] },
    assess: (facts) => fromOutside(facts, node, name, assess(facts)),
  });
  return [
    {
      ...suspect('process-dead', `the process of ${node} died`, (facts) =>
        inItsTurn(facts, node, assessDead(getNodeFacts(facts, node))),
      ),
      cure: start(node),
    },
    ...(serverNamed(picture, node) ? [primaryLost(node, picture)] : []),
    {
      ...suspect('stopped-by-request', `somebody stopped ${node} on purpose`, (facts) =>
        assessStopped(getNodeFacts(facts, node)),
      ),
      ending: {
        conclusion: 'expected',
        expectation: 'planned-stop',
        why: `${node} was stopped by request; whoever stopped it starts it again`,
      },
    },
    {
      ...suspect('process-frozen', `the process of ${node} is there but does not run`, (facts) =>
        inItsTurn(facts, node, assessFrozen(getNodeFacts(facts, node))),
      ),
      cure: resume(node),
    },
    {
      ...suspect('crash-loop', `${node} ends by itself soon after each start`, (facts) => assessLoop(facts, node)),
      looks: [status, log],
    },
    suspect('cut-off', `${node} runs, but does not answer here`, (facts) =>
      assessCutOff(getNodeFacts(facts, node), facts.picture.at),
    ),
    suspect('access-refused', `${node} does not let Medic in`, (facts) => assessAccess(facts, node)),
    suspect('slow-commands', `a script keeps the clients of ${node} waiting`, (facts) => assessBusy(facts, node)),
  ];
}

/**
 * Defers a diagnosis while a failover is in progress, because acting would interfere with it. Lowers the confidence if
 * a start would destroy data that only replicas hold.
 */
function inItsTurn({ picture }: RedisFacts, node: Target, assessed: Assessment): Assessment {
  const server = serverNamed(picture, node);
  if (assessed.status !== 'supported' || !server) return assessed;
  const grounds = { for: assessed.for };
  const failover = getFailoverStatus(picture, server.set);
  if (failover.kind === 'awaited') return tooEarly(0.6, `${assessed.because}; ${failover.why}`, grounds);
  const why = assessed.because.includes('paused') ? null : whyNotStart(picture, server);
  return why ? supported(0.7, `${assessed.because}; ${why}`, grounds) : assessed;
}

function primaryLost(node: Target, picture: RedisState): RedisCandidate {
  const set = serverNamed(picture, node)?.set ?? node;
  const sentinel = picture.sentinels.find(
    (one) => one.watched.known && one.watched.value.some((seen) => seen.set === set),
  );
  const ask = sentinel ? redisCall(sentinel.name, 'SENTINEL', 'MASTERS') : redisCall(node, 'PING');
  const replica = bestReplica(picture, set);
  return {
    cause: { class: 'primary-lost', target: node },
    claim: `${node} was the primary, and no replica took over`,
    looks: [ask],
    assess: (facts) => {
      const grounds = [facts.pictureId, getEvidenceId(facts, ask)];
      const failover = getFailoverStatus(facts.picture, set);
      if (failover.kind === 'none') return refuted('a server takes writes', { against: grounds });
      if (failover.kind === 'awaited') return tooEarly(0.5, failover.why, { for: grounds });
      const holder = bestReplica(facts.picture, set);
      if (!holder) return refuted('no replica holds its data', { against: grounds });
      const server = serverNamed(facts.picture, node);
      const mayStart = failover.kind === 'by-hand' && server && whyNotStart(facts.picture, server) === null;
      if (mayStart) return open(0.3, `${failover.why}, and ${node} comes back with its data`, { for: grounds });
      return supported(0.97, `no server takes writes, ${holder.name} holds the data; ${failover.why}`, {
        for: grounds,
      });
    },
    ...(replica && watchedAs(picture, set).length > 0 ? { cure: takeOver(node, replica.name) } : {}),
  };
}

function assessLoop(facts: RedisFacts, node: Target): Assessment {
  const { host } = getNodeFacts(facts, node);
  if (!host.value) return open(0.2, host.why);
  const words = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const log = getNodeLog(facts, node);
  const crash = describeCrashLoop(host.value, host.value.starts ?? 1 + (log.value?.restarts ?? 0));
  if (crash === null) return refuted(words, { against: [host.id] });
  return supported(0.95, `${words}, ${crash}; its log: ${log.value?.lines.at(-1)?.slice(0, 200) ?? log.why}`, {
    for: [host.id, log.id],
  });
}

function assessAccess({ picture, pictureId }: RedisFacts, node: Target): Assessment {
  const reach = nodeNamed(picture, node)?.reach;
  if (!reach?.known) return open(0.1, 'it was not asked');
  if (reach.value.kind !== 'refuses' || getBusyError(reach.value))
    return refuted('it refuses nobody who asks', { against: [pictureId] });
  return supported(0.97, `it answers: ${reach.value.why}`, { for: [pictureId] });
}

function assessBusy({ picture, pictureId }: RedisFacts, node: Target): Assessment {
  const reach = nodeNamed(picture, node)?.reach;
  if (!reach?.known) return open(0.1, 'it was not asked');
  const words = getBusyError(reach.value);
  if (!words) return refuted('it does not say that it is busy', { against: [pictureId] });
  return supported(0.97, `it answers: ${words}`, { for: [pictureId] });
}

/**
 * Returns the `BUSY` error, which a server sends to all clients once a script has run for 5 s (`busy-reply-threshold`).
 */
const getBusyError = (reach: Reach): string | null =>
  reach.kind === 'refuses' && reach.why.startsWith('BUSY ') ? reach.why : null;

/** Causes that are possible only while a process is listening. */
const LISTENS: readonly CauseName[] = ['process-frozen', 'cut-off'];

/**
 * Assesses a cause when the host is not accessible. A refused connection rules out some causes, and a person has to
 * check the rest.
 */
function fromOutside(
  { picture, pictureId }: RedisFacts,
  node: Target,
  name: CauseName,
  assessed: Assessment,
): Assessment {
  if (assessed.status !== 'open' || !assessed.because.includes(NOT_AVAILABLE)) return assessed;
  const reach = nodeNamed(picture, node)?.reach;
  const isRefused = reach?.known && reach.value.kind === 'silent' && reach.value.why === 'connection refused';
  if (isRefused && LISTENS.includes(name))
    return refuted(`${node} refuses connections, so no process of it listens`, { against: [pictureId] });
  return undecided('only its host can tell', `the host of ${node}, its process and its log`);
}
