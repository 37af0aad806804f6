import { setTimeout as pause } from 'node:timers/promises';
import type { Agent } from '../src/domain/agents/agent.js';
import type { Ruling, RulingKind, Step } from '../src/domain/approval/proposal.js';
import { approvedAs } from '../src/domain/approval/proposal.js';
import type { Cause } from '../src/domain/diagnosis/cause.js';
import { isNotAvailable } from '../src/domain/diagnosis/evidence.js';
import { type Instant, instant } from '../src/domain/ids.js';
import type { Phase } from '../src/domain/ticket/phases.js';
import type { Authority, Matter } from '../src/policy/authority.js';
import type { StepToJudge } from '../src/policy/judge.js';
import { lowest, type PolicyFile } from '../src/policy/policy-file.js';
import type { QuorumPicture } from '../src/policy/quorum-picture.js';
import type { SelfScope } from '../src/policy/rows/self.js';
import type { Judged } from '../src/subject/protocol.js';
import type { DeskPort } from '../workflows/contract.js';
import { type Room, rulesOf } from './room.js';

export interface RulingDeps {
  readonly desk: Pick<DeskPort, 'recentRuns'>;
  /** The present policy and agent, read anew for each ruling. */
  readonly policy: (subject: string) => Promise<PolicyFile>;
  readonly agent: (name: string) => Promise<Agent>;
  /** Who may answer, read anew as well. Rejects with `MEDIC_CONFIG_*` while medic.yaml has a mistake. */
  readonly authority: () => Promise<Authority>;
  readonly self: SelfScope;
  readonly now: () => number;
}

/** Fresh facts about the subject, and when they were taken. */
export interface Facts {
  readonly picture: unknown;
  readonly at: Instant;
}

/** A picture older than this many samples is no basis for a ruling. */
export const MAX_PICTURE_AGE_SAMPLES = 3;

/** These make people answer, or answer again. */
const ASKING: readonly RulingKind[] = ['needs-approval', 'unproven'];

/** A busy subject answers late for a second or two, seldom longer. */
const GAP_MS = 3_000;
const LOOK_AGAIN_MS = 500;

/**
 * Rules on fresh facts. An answer that comes too late is a gap, and a gap makes another basis: before people are asked for its
 * sake, the subject is looked at again, once at least and for some seconds. What runs without them does not wait for that.
 */
export async function onFreshFacts<R extends { readonly ruling: Ruling }>(
  room: Room,
  { now, signal }: { readonly now: () => number; readonly signal?: AbortSignal },
  rule: (facts: Facts) => Promise<R>,
): Promise<R> {
  const look = async (): Promise<Facts> => ({
    picture: await room.eyes.observe('placement', signal),
    at: instant(now()),
  });
  const until = now() + GAP_MS;
  for (let looks = 1; ; looks += 1) {
    const facts = await look();
    const ruled = await rule(facts);
    if (
      !mayTellMore(room.subject.quorum(facts.picture)) ||
      !ASKING.includes(ruled.ruling.kind) ||
      (looks > 1 && now() >= until)
    )
      return ruled;
    await pause(LOOK_AGAIN_MS, undefined, { signal });
  }
}

/** A gap may close with the next look; what is never told will not. */
const mayTellMore = ({ gap, unlisted }: QuorumPicture): boolean =>
  gap !== null || (unlisted !== undefined && !isNotAvailable(unlisted.why));

/** What the policy kernel is asked about one step: when judging, and again, on newer facts, right before acting. */
export async function judgeInputFor(
  { desk, policy, agent, authority, self, now }: RulingDeps,
  room: Room,
  ask: {
    readonly step: Step;
    readonly phase: Phase;
    readonly cause: Cause;
    readonly agent: string;
    readonly facts: Facts;
    readonly key?: string;
    /** Why a person has to decide this time, beside what the action itself says. */
    readonly askFirst?: string;
  },
): Promise<StepToJudge> {
  const [policyFile, scope, { autonomy }] = await Promise.all([
    policy(room.subject.name),
    agent(ask.agent),
    authority(),
  ]);
  const action = room.subject.actions.find((a) => a.name === ask.step.action);
  const isUndo = ask.phase === 'undoing';
  const { picture } = ask.facts;
  const { target } = ask.step;
  // What takes a step back is no further run of the action.
  const runs = isUndo
    ? 0
    : await recentActs(desk, room, policyFile, { step: ask.step, agent: scope.name, except: ask.key });
  return {
    step: ask.step,
    playbook: action?.ofPlaybook?.sha256,
    phase: ask.phase,
    cause: ask.cause,
    scope: { agent: scope.name, actions: scope.actions },
    autonomy: lowest(policyFile.autonomy, autonomy[room.subject.name]),
    policy: policyFile,
    rules: rulesOf(room, self),
    quorum: room.subject.quorum(picture),
    // What takes a step back has the step's effect as its precondition.
    precondition: patchState(room, ask) ?? action?.[isUndo ? 'isDone' : 'precondition'](picture, target) ?? null,
    recentActs: runs,
    askFirst: isUndo ? null : (action?.askFirst?.(picture, target, runs) ?? ask.askFirst ?? null),
    now: instant(now()),
    maxPictureAgeMs: MAX_PICTURE_AGE_SAMPLES * room.watch.sampleMs,
    targetFacts: room.subject.identity(picture, target),
  };
}

/** A patch may always be asked for; it counts as done once people have deployed it. */
function patchState(
  { patches }: Room,
  { step, phase, facts }: { readonly step: Step; readonly phase: Phase; readonly facts: Facts },
): Judged | null {
  if (!step.patch || !patches) return null;
  if (phase !== 'remediating') return { verdict: 'yes', reason: 'it can be asked for' };
  return patches.isDeployed(facts.picture, step.patch);
}

/** What has to be approved, and who may approve what, by the configuration of this moment. */
export async function matterOf(
  deps: Pick<RulingDeps, 'policy' | 'authority'>,
  { subject, ruling, steps }: Pick<Matter, 'subject' | 'ruling' | 'steps'>,
): Promise<{ readonly authority: Authority; readonly matter: Matter }> {
  const [{ environment, autonomy }, authority] = await Promise.all([deps.policy(subject), deps.authority()]);
  const inForce = lowest(autonomy, authority.autonomy[subject]);
  return { authority, matter: { subject, environment, autonomy: inForce, ruling, steps } };
}

async function recentActs(
  desk: RulingDeps['desk'],
  room: Room,
  policy: PolicyFile,
  { step, agent, except }: { readonly step: Step; readonly agent: string; readonly except?: string },
): Promise<number> {
  const approval = policy.preApproved.find((p) => p.action === approvedAs(step.action) && p.agent === agent);
  if (!approval || step.action === null) return 0;
  const { withinMs } = approval.max;
  return desk.recentRuns({ subject: room.subject.name, action: step.action, target: step.target, withinMs, except });
}
