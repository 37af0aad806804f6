import type { MessageParam } from '@anthropic-ai/sdk/resources/messages';
import type { Evidence } from '../../domain/diagnosis/evidence.js';
import type { HypothesisUpdate, KeyFact } from '../../domain/diagnosis/hypothesis.js';
import type { NextStep } from '../../domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { isAlert } from '../../domain/monitor/violation.js';
import type { ReasonerTools } from '../reasoner.js';
import { isIndentedJson, joinJsonLines, removePadding } from './compact-output.js';
import { tryReadBody } from './exchange.js';

/**
 * Drops each fact whose quote is not on one line of the evidence that it cites, raw or as it was shown. The fact's text
 * goes too, because it only introduces the quote.
 */
export async function dropMisquotedFacts(
  updates: readonly HypothesisUpdate[],
  { input, body }: { readonly input: ReasonerInput; readonly body: ReasonerTools['body'] },
  addNote: (note: string) => void,
): Promise<readonly HypothesisUpdate[]> {
  const keepIfFound = async (fact: KeyFact): Promise<readonly KeyFact[]> => {
    if (isInSummary(fact, input) || (await isQuoteFound(fact, body))) return [fact];
    addNote(`a fact was dropped, because its quote is not in ${fact.evidence}`);
    return [];
  };
  return Promise.all(
    updates.map(async (update) =>
      update.facts ? { ...update, facts: (await Promise.all(update.facts.map(keepIfFound))).flat() } : update,
    ),
  );
}

/** Drops a verdict on anything but a document that the model was shown. A full context may have left one out. */
export function dropUnreadRunbook(
  step: NextStep,
  {
    evidence,
    conversation,
  }: { readonly evidence: readonly Evidence[]; readonly conversation: readonly MessageParam[] },
  addNote: (note: string) => void,
): NextStep {
  if (!('runbook' in step) || !step.runbook) return step;
  const id = step.runbook.evidence;
  const wasShown = JSON.stringify(conversation.filter(({ role }) => role === 'user')).includes(
    `<untrusted of=\\"${id}\\">`,
  );
  if (wasShown && evidence.some((one) => one.id === id && one.document)) return step;
  addNote(`a verdict on a runbook was dropped, because ${id} is not a document that the model read`);
  return { ...step, runbook: undefined };
}

/** The cluster state and a comparison are stored as JSON, but the model reads Medic's summary of them. */
function isInSummary(
  { quote = '', evidence: id }: KeyFact,
  { evidence, picture, expected, violations }: ReasonerInput,
): boolean {
  const shown = evidence.filter((one) => one.id === id).flatMap(({ line, head, tail }) => [line, head, tail]);
  const state = [
    ...picture.lines,
    ...expected.map(({ reason }) => reason),
    ...violations.filter((one) => !isAlert(one)).map(({ message }) => message),
  ];
  return [...shown, ...(id === picture.evidence ? state : [])]
    .flatMap((text) => text.split('\n'))
    .some((line) => removePadding(line).includes(removePadding(quote)));
}

async function isQuoteFound({ quote, evidence }: KeyFact, body: ReasonerTools['body']): Promise<boolean> {
  if (quote === undefined) return true;
  const text = await tryReadBody(evidence, body);
  if (text.kind === 'unreadable' || quote.includes('\n')) return false;
  // The model reads some JSON responses on one line, and others, such as a comparison, as plain text.
  const isJoined = isIndentedJson(text.body) && joinJsonLines(text.body).includes(quote);
  return (
    isJoined ||
    removePadding(text.body).includes(removePadding(quote)) ||
    text.body.includes(quote) ||
    text.body.includes(JSON.stringify(quote).slice(1, -1))
  );
}
