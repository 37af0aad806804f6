import { performance } from 'node:perf_hooks';
import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { Group } from './group.js';
import { LeaderState, type LeaderStateOptions } from './leader-state.js';
import { type LeaderKeyAction, Leadership, type LeadershipInput } from './leadership.js';
import type { Log, LogLine } from './log.js';
import { newClusterId } from './members.js';
import type { Peers } from './peers.js';
import { wallMs } from './process-view.js';
import type { LeaderConfirmation } from './reads.js';
import type { Operator, Status } from './schedule/operator.js';
import { formatStep } from './schedule/step-text.js';
import type { Command } from './state.js';

/** PD's log messages for operator status changes (PD: `operator_controller.go`). */
const MESSAGES: Readonly<Record<Status, string>> = {
  CREATED: 'add operator',
  STARTED: 'add operator',
  SUCCESS: 'operator finish',
  CANCEL: 'operator canceled',
  REPLACE: 'replace old operator',
  EXPIRED: 'operator expired',
  TIMEOUT: 'operator timeout',
};

export interface LeadershipControllerOptions {
  readonly self: string;
  readonly times: ClusterTimes;
  readonly group: Group;
  readonly send: Peers['send'];
  readonly log: Log;
  readonly scene: LeaderStateOptions['getClusterView'];
  /** Called when this member starts or stops serving as the PD leader. */
  readonly onBegin: () => void;
  readonly onEnd: () => void;
}

/**
 * Executes the decisions of {@link Leadership}, and owns the {@link LeaderState} while this member serves as the PD
 * leader.
 */
export class LeadershipController {
  readonly #options: LeadershipControllerOptions;
  readonly #leadership: Leadership;
  #tenure: LeaderState | null = null;
  #busy = false;
  #named: string | null = null;
  #knownClusterVersion = '0.0.0';

  constructor(options: LeadershipControllerOptions) {
    this.#options = options;
    this.#leadership = new Leadership(options);
  }

  /** The leader-only state, or `null` if this member is not serving as the PD leader. */
  get tenure(): LeaderState | null {
    return this.#tenure;
  }

  /**
   * Cluster version as of the last PD leader change. This is the version that a follower knows, because followers
   * reload their settings only when the leader changes.
   */
  get knownClusterVersion(): string {
    return this.#knownClusterVersion;
  }

  /**
   * Checks whether this member is currently serving as the PD leader. Reads the clock, so it detects a lease that has
   * expired since the last tick.
   */
  isServing(): boolean {
    return this.#tenure !== null && this.#leadership.isServing(this.#sight());
  }

  /** Returns the PD leader as known to this member. */
  leader(): string | null {
    return this.#leadership.getReportedLeader(this.#sight());
  }

  /** Re-evaluates leadership. Call this on every tick and after every change in the Raft group. */
  updateLeadership(): void {
    const leadershipView = this.#sight();
    this.#noticeTenure(this.#leadership.isServing(leadershipView));
    this.#noticeLeader(this.#leadership.getReportedLeader(leadershipView));
    this.#carryOut(this.#leadership.getNextKeyChange(leadershipView), leadershipView);
  }

  /** Renews the leader lease for its full duration after a majority has confirmed this member's leadership. */
  renewLease({ askedAtMs }: LeaderConfirmation): void {
    this.#leadership.renewLease(askedAtMs);
  }

  #sight(): LeadershipInput {
    const { raft, state } = this.#options.group;
    return {
      nowMs: performance.now(),
      isRaftLeader: raft.role === 'leader',
      raftLeader: raft.leader,
      raftTerm: raft.term,
      key: state.leaderKey,
    };
  }

  #noticeTenure(serves: boolean): void {
    if (serves && this.#tenure === null) this.#begin();
    if (!serves && this.#tenure !== null) this.#end();
  }

  #begin(): void {
    const { group, self, scene, log, onBegin } = this.#options;
    const propose = (command: Command) => group.propose(command);
    this.#tenure = new LeaderState({
      state: () => group.state,
      propose,
      wallMs,
      getClusterView: scene,
      onOperator: (operator) => log(buildOperatorLogLine(operator)),
    });
    this.#say('server.go:2', 'PD leader is ready to serve', self);
    onBegin();
  }

  #end(): void {
    this.#tenure = null;
    this.#say('server.go:3', 'no longer a leader, step down', this.#options.self);
    this.#options.onEnd();
  }

  #noticeLeader(named: string | null): void {
    if (named === this.#named) return;
    this.#named = named;
    this.#knownClusterVersion = this.#options.group.state.clusterVersion;
    this.#say('server.go:1', named === null ? 'pd leader is lost' : 'pd leader is changed', named ?? '');
  }

  #carryOut(keyChange: LeaderKeyAction, { isRaftLeader, raftLeader }: LeadershipInput): void {
    if (isRaftLeader && this.#options.group.state.clusterId === null) this.#attempt(buildClusterIdCommand());
    else if (keyChange.kind === 'take') this.#take(keyChange.key);
    else if (keyChange.kind === 'leave' && isRaftLeader) this.#attempt({ kind: 'leave-lead', key: keyChange.key });
    else if (keyChange.kind === 'leave' && raftLeader !== null) {
      this.#options.send(raftLeader, { kind: 'leave-lead', key: keyChange.key });
    }
  }

  #take(key: Extract<LeaderKeyAction, { kind: 'take' }>['key']): void {
    const requestedAtMs = performance.now();
    this.#attempt({ kind: 'take-lead', key }, () => this.#leadership.recordAcquired(key, requestedAtMs));
  }

  /**
   * Proposes a command unless an earlier proposal is still pending. This avoids duplicates, because the same command is
   * requested on every tick until it is applied. A lost proposal is retried on the next tick.
   */
  #attempt(command: Command, done: () => void = () => undefined): void {
    if (this.#busy) return;
    this.#busy = true;
    this.#options.group
      .propose(command)
      .then((applied) => {
        this.#busy = false;
        if (applied === 'done') done();
        this.updateLeadership();
      })
      .catch(() => {
        this.#busy = false;
      });
  }

  #say(source: string, message: string, leader: string): void {
    this.#options.log({ level: 'INFO', source, message, fields: { leader } });
  }
}

function buildClusterIdCommand(): Command {
  const clusterId = newClusterId({ unixSeconds: Math.floor(wallMs() / 1000), random: Math.random() });
  return { kind: 'name-cluster', clusterId };
}

/** Builds the log line for a PD scheduling task that started or ended. */
function buildOperatorLogLine({ desc, brief, regionId, steps, currentStep, status, reason }: Operator): LogLine {
  return {
    level: 'INFO',
    source: 'operator_controller.go:1',
    message: MESSAGES[status],
    fields: {
      'region-id': regionId,
      operator: `${desc} {${brief}}`,
      steps: steps.map(formatStep).join('; '),
      'current-step': currentStep,
      ...(reason === null ? {} : { reason }),
    },
  };
}
