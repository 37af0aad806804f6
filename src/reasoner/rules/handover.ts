import { MAX_KEY_FACTS } from '../../domain/diagnosis/hypothesis.js';
import type { NextStep } from '../../domain/diagnosis/next-step.js';
import { pickQuote } from '../../domain/diagnosis/quote.js';
import { buildDiffCall } from '../../domain/drift/comparison.js';
import { listProcessFindings } from '../../domain/drift/processes.js';
import {
  describeError,
  describeFatalError,
  getComparison,
  labelError,
  listNewErrors,
  quoteContext,
} from '../../domain/drift/recorded.js';
import { startSentence } from '../../domain/render/format-values.js';
import { describeGaps } from '../../drift/compare/render.js';
import { type RankedDifference, rankDifferences } from '../../drift/rank/rank.js';
import { describeDifference, listOrigin } from '../../drift/rules/describe.js';
import { writeAdvice } from './advice.js';
import { type DifferenceInput, isRevertedByKnownRepair, PROCESS_EXITS } from './differences.js';
import { getLatestEvidence } from './facts.js';
import type { Hypotheses } from './hypotheses.js';

const MAX_LISTED = 3;

/**
 * Adds the affected node's new errors to the key facts of a failing check, and of a cause that Medic cannot repair. A
 * failing check also gets what is unusual about the processes.
 */
export function addLoggedErrors<P>(hypotheses: Hypotheses<P>, { facts, affected }: DifferenceInput<P>): Hypotheses<P> {
  const recorded = affected === null ? null : getComparison(facts, affected);
  const errors = recorded ? listNewErrors(recorded.comparison) : [];
  if (!recorded) return hypotheses;
  const { processes } = recorded.comparison;
  return hypotheses.map(({ candidate, assessment }) => {
    const { cause, repair, outcome, explainsOthers } = candidate;
    const isExplained = repair || outcome || explainsOthers || PROCESS_EXITS.includes(cause.class);
    const [cited] = assessment.for;
    const findings = processes && candidate.isSymptom ? listProcessFindings(processes) : [];
    const hasNews = errors.length + findings.length > 0;
    if (assessment.status !== 'supported' || cause.target !== affected || isExplained || !cited || !hasNews)
      return { candidate, assessment };
    const own = (assessment.facts ?? [{ text: assessment.because, evidence: cited }]).slice(0, MAX_KEY_FACTS - 1);
    const logged = errors
      .flatMap((error) => [{ text: `${affected} logs`, quote: pickQuote(error.text) }, ...quoteContext(error)])
      .map((fact) => ({ ...fact, evidence: recorded.id }));
    const seen = findings.map((text) => ({ text, evidence: recorded.id }));
    const shown = [...own, ...logged, ...seen].slice(0, MAX_KEY_FACTS);
    return { candidate, assessment: { ...assessment, for: [...assessment.for, recorded.id], facts: shown } };
  });
}

/**
 * Adds to an escalation what the rules saw on the affected node: what changed and when, the fatal error, unusual
 * processes, and what was not checked. The changes come first, unless the rules found a cause that is more than a symptom.
 */
export function addObservations<P>(
  step: NextStep,
  hypotheses: Hypotheses<P>,
  { reasonerInput, facts, affected: node }: DifferenceInput<P>,
): NextStep {
  if (step.kind !== 'escalate' || node === null) return step;
  const { comparison } = getComparison(facts, node) ?? {};
  if (!comparison)
    return getLatestEvidence(reasonerInput, buildDiffCall(node))
      ? extend(step, (why) => [why, `Comparing ${node} with its healthy state failed, so what changed is unknown`])
      : step;
  const isBlamed = hypotheses.some(({ candidate }) => candidate.explainsOthers);
  const hasCause = hypotheses.some(
    ({ candidate: { cause, isSymptom }, assessment }) =>
      assessment.status === 'supported' && !isSymptom && !PROCESS_EXITS.includes(cause.class),
  );
  const symptoms = reasonerInput.violations.map(({ message }) => message);
  const changes = rankDifferences(comparison, symptoms).filter(
    ({ difference }) => !isBlamed && !isRevertedByKnownRepair(difference, node, hypotheses),
  );
  const listed =
    changes.length > 0 ? [`Changed on ${node}, and not ruled out as the cause: ${listChanges(changes)}`] : [];
  const [error, gaps] = [isBlamed ? null : describeFatalError(comparison), describeGaps(comparison)];
  const findings = comparison.processes && !isBlamed ? listProcessFindings(comparison.processes) : [];
  const isSupported = hypotheses.some(({ assessment }) => assessment.status === 'supported');
  const [newest] = error === null && !isSupported ? listNewErrors(comparison) : [];
  const advice = writeAdvice({
    comparison,
    hypotheses,
    violations: reasonerInput.violations,
    changes: changes.length > 0 ? listChanges(changes) : null,
  });
  return extend({ ...step, ...(advice && { advice }) }, (why) => [
    ...(hasCause ? [why, ...listed] : [...listed, why]),
    ...(error !== null && !step.why.includes(error) ? [`Last fatal error, from ${error}`] : []),
    ...(newest ? [`Newest ${labelError(newest)}, from ${describeError(newest)}`] : []),
    ...(findings.length > 0 ? [`Among the processes on its host, ${findings.slice(0, MAX_LISTED).join('; ')}`] : []),
    ...(gaps === null ? [] : [`Other changes are possible: ${gaps}`]),
    ...(changes.length + findings.length > 0 || gaps !== null ? [`See \`medic service diff ${node}\``] : []),
  ]);
}

function extend(step: NextStep & { kind: 'escalate' }, listSentences: (why: string) => readonly string[]): NextStep {
  const summary = step.summary && listSentences(startSentence(step.summary)).join('. ');
  return { ...step, why: listSentences(step.why).join('. '), ...(summary && { summary }) };
}

/** Lists the changes in their ranked order. Values with which the node has been healthy come last. */
function listChanges(changes: readonly RankedDifference[]): string {
  const isOld = ({ difference }: RankedDifference) => Number(difference.wasHealthyWith === true);
  const described = changes
    .toSorted((a, b) => isOld(a) - isOld(b))
    .slice(0, MAX_LISTED)
    .map((one) => {
      const { wasHealthyWith } = one.difference;
      const notes = [
        ...listOrigin(one.difference),
        ...(wasHealthyWith ? ['the node was healthy with this value'] : []),
      ];
      return `${describeDifference(one)}${notes.length > 0 ? ` (${notes.join(', ')})` : ''}`;
    });
  return [...described, ...(changes.length > MAX_LISTED ? [`and ${changes.length - MAX_LISTED} more`] : [])].join('; ');
}
