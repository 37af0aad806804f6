import { between, type EvidenceId, type Instant, type Target } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/protocol.js';
import { open, refuted, supported, tooEarly } from '../verdicts/assessment.js';
import { crashWords } from './relapse.js';
import { type ProcessStatus, statusWords } from './status.js';
import type { Told } from './told.js';

/** What is known of a node that does not serve: the word of its host, and whether our own client gets an answer. */
export interface NodeFacts {
  readonly node: Target;
  readonly host: Told<ProcessStatus>;
  readonly doesAnswer: boolean;
  /** Of the picture that says so. */
  readonly pictureId: EvidenceId;
}

/** Its process ended without being asked to, and a start may help. */
export function assessDead({ node, host, doesAnswer, pictureId }: NodeFacts): Assessment {
  if (!host.value) return open(0.4, host.why);
  const words = `the host shows ${node} ${statusWords(host.value)}`;
  const isDead = host.value.state === 'exited' && !host.value.stoppedByRequest;
  if (!isDead) return refuted(words, { against: [host.id] });
  const crash = crashWords(host.value);
  if (crash !== null) return refuted(`no start helps: ${crash}`, { against: [host.id] });
  if (host.value.startsAgain) return tooEarly(0.6, `${words}, and is about to start it again`, { for: [host.id] });
  if (doesAnswer) return open(0.4, `${words}, yet it answers our client`, { for: [host.id], against: [pictureId] });
  return supported(0.95, words, { for: [host.id, pictureId] });
}

/** Its process is there but does not run. */
export function assessFrozen({ node, host, doesAnswer, pictureId }: NodeFacts): Assessment {
  if (!host.value) return open(0.3, host.why);
  const words = `the host shows ${node} ${statusWords(host.value)}`;
  if (host.value.state === 'paused') return supported(0.95, words, { for: [host.id, pictureId] });
  if (host.value.state === 'exited') return refuted(words, { against: [host.id] });
  if (doesAnswer) return refuted(`${words} and it answers our client`, { against: [host.id, pictureId] });
  return open(0.4, `${words}, but it does not answer our client`, { for: [pictureId] });
}

/** A process may take so long from its start to its first answer. */
const STARTING_MS = 15_000;

/** `null`: it answers, does not run, or has had its time. `at`: of the picture. */
export function whileStarting({ node, host, doesAnswer }: NodeFacts, at: Instant): Assessment | null {
  if (doesAnswer || host.value?.state !== 'running' || host.value.startedAt === null) return null;
  // The clock of the host may be ahead.
  if (Math.abs(between(host.value.startedAt, at)) >= STARTING_MS) return null;
  return tooEarly(0.4, `the host shows ${node} ${statusWords(host.value)}, which has just started`, { for: [host.id] });
}

/** Its process runs, and nothing of it gets here. `at`: of the picture. */
export function assessCutOff(facts: NodeFacts, at: Instant): Assessment {
  const { node, host, doesAnswer, pictureId } = facts;
  if (doesAnswer) return refuted(`${node} answers our client`, { against: [pictureId] });
  if (!host.value) return open(0.3, host.why);
  const words = `the host shows ${node} ${statusWords(host.value)}`;
  if (host.value.state !== 'running') return refuted(words, { against: [host.id] });
  return (
    whileStarting(facts, at) ??
    supported(0.8, `${words}, and it does not answer our client`, { for: [host.id, pictureId] })
  );
}

/** Somebody stopped it. */
export function assessStopped({ node, host }: Pick<NodeFacts, 'node' | 'host'>): Assessment {
  if (!host.value) return open(0.2, host.why);
  const words = `the host shows ${node} ${statusWords(host.value)}`;
  const isStopped = host.value.state === 'exited' && host.value.stoppedByRequest;
  return isStopped ? supported(0.97, words, { for: [host.id] }) : refuted(words, { against: [host.id] });
}
