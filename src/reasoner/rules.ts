import { createHash } from 'node:crypto';
import type { Digest } from '../domain/diagnosis/digest.js';
import type { Thought } from '../domain/diagnosis/next-step.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { Subject } from '../subject/protocol.js';
import type { Reasoner, ReasonerTools } from './reasoner.js';
import { assess, updatesOf } from './rules/board.js';
import { concludeCalm, waitForClear } from './rules/calm.js';
import { decide } from './rules/decide.js';
import { type Cures, lookedInto } from './rules/expected.js';
import { gatherFacts } from './rules/facts.js';
import { looksOf, nextLooks } from './rules/looks.js';
import { ruleThatMatches } from './rules/matching.js';

/** What the engine needs of a subject. */
export type RuleSet<P> = Pick<Subject<P>, 'rules' | 'invariants' | 'rulesVersion' | 'playbooks'> & Cures;

/**
 * The offline reasoner: deterministic, free, and as careful as the other one. It follows the first rule that matches the
 * violations, asks every look that could refute a suspect, and proposes the cure of the one that stands. Where none
 * stands, two stand, or the cure was tried, it hands over to a person, with what was ruled out.
 *
 * The body of the picture's evidence must be the picture as JSON.
 */
export function createRulesReasoner<P>(ruleSet: RuleSet<P>): Reasoner {
  const promptSha = rulesSha(ruleSet.rulesVersion);
  return {
    name: 'rules',
    async reason(digest, tools) {
      const step = await think({ ruleSet, digest, tools });
      return { ...step, promptSha, ...NO_MODEL };
    },
  };
}

/** What names a state of the rules in histories, as a hash of the prompt names a prompt. */
export const rulesSha = (version: string): string => createHash('sha256').update(`rules:${version}`).digest('hex');

const NO_MODEL = {
  reasoner: 'rules',
  model: null,
  requestId: null,
  usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
} as const;

interface Turn<P> {
  readonly ruleSet: RuleSet<P>;
  readonly digest: Digest;
  readonly tools: ReasonerTools;
}

async function think<P>({ ruleSet, digest, tools }: Turn<P>): Promise<Pick<Thought, 'nextStep' | 'hypotheses'>> {
  const picture = JSON.parse(await tools.body(digest.picture.evidence)) as P;
  const calm = concludeCalm({ digest, checks: ruleSet.invariants, picture });
  if (calm) return { nextStep: calm, hypotheses: [] };

  if (digest.violations.length > 0 && digest.violations.every(({ unknown }) => unknown))
    return { nextStep: { kind: 'escalate', why: unknownChecksWords(digest) }, hypotheses: [] };

  const followed = ruleThatMatches(ruleSet.rules, symptomsOf(digest));
  if (!followed) return { nextStep: { kind: 'escalate', why: noRuleWords(digest) }, hypotheses: [] };
  const suspects = followed.rule.suspects(followed.target, picture);
  const facts = await gatherFacts({ digest, picture, calls: looksOf(suspects), body: tools.body });
  const board = assess(suspects, facts);
  const step =
    nextLooks({ digest, board: lookedInto(board, digest.expects, ruleSet) }) ??
    waitForClear({ digest, checks: ruleSet.invariants, picture, board }) ??
    decide({ digest, board, target: followed.target, playbooks: ruleSet.playbooks ?? [] });
  // Nobody is called before everything was looked at that could be.
  const nextStep = step.kind === 'escalate' ? (nextLooks({ digest, board }) ?? step) : step;
  return { nextStep, hypotheses: updatesOf(board, digest) };
}

/** Violations that have cleared still say where to look when nothing is violated but not everything is known. */
const symptomsOf = ({ violations, cleared }: Digest): readonly Violation[] =>
  violations.length > 0 ? violations : cleared.map(({ violation }) => violation);

function unknownChecksWords({ violations }: Digest): string {
  const checks = violations.map(({ invariant }) => invariant).join(', ');
  return `Medic has no data for ${checks}, so it would miss a failure there. Check the service and Medic's access to it; \`medic doctor\` lists the sources that fail`;
}

function noRuleWords({ violations, picture }: Digest): string {
  const symptoms = violations.map(({ message }) => message).join('; ') || 'something could not be judged';
  return `no rule explains: ${symptoms}. Cluster state (${picture.evidence}): ${picture.lines[0] ?? 'empty'}`;
}
