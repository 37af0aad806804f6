import { NETWORK_ENTRY_NAMES } from '../../domain/changes/describe.js';
import type { KeyFact } from '../../domain/diagnosis/hypothesis.js';
import { pickQuote } from '../../domain/diagnosis/quote.js';
import { CONFIG_CHECK, type Comparison, type Difference, isReplacedData } from '../../domain/drift/comparison.js';
import { findFatalError, quoteContext, type RecordedComparison, shortenLine } from '../../domain/drift/recorded.js';
import { getFileName } from '../../domain/text/plain-text.js';
import { isInert } from '../compare/hunks.js';
import type { RankedDifference } from '../rank/rank.js';
import { parseLogTime } from '../snapshot/log-time.js';
import type { SharedChange } from './causes.js';
import { describeSyntaxError, hasRedactedChange } from './describe.js';
import type { Suspect } from './explain.js';
import { countRelated, isFailingAtStart, nameHolder, nameNodes } from './headline.js';
import { getExposure } from './same-change.js';

type Fact = Omit<KeyFact, 'evidence'>;

const MAX_VALUE_CHARS = 40;
const SECTION = /^\[.*\]$/;

/**
 * Lists what changed, the error that followed and, if there is room, what else came with the change.
 *
 * @param hasPlan - A plan shows the changed lines and the related changes, so the facts then leave them out.
 */
export function listKeyFacts(suspects: readonly Suspect[], recorded: RecordedComparison, hasPlan: boolean) {
  const { comparison, id } = recorded;
  const changes = suspects.slice(0, 2).map(([first]) => stateChange(first, comparison.node, hasPlan));
  const [suspect] = suspects;
  const rest = suspect
    ? [...quoteFailure(suspect[0], comparison), ...(suspects.length > 1 ? [] : listDetails(suspect, hasPlan))]
    : [];
  return [...changes, ...rest].map((fact): KeyFact => ({ ...fact, evidence: id }));
}

/** Says which other nodes have a change, and what that means for those that are still running. */
export function stateSpread([, ...others]: SharedChange): readonly KeyFact[] {
  const unapplied = others.filter(
    ({ suspect, comparison }) => getExposure(suspect[0].difference, comparison) === 'unapplied',
  );
  const named = unapplied.length > 0 ? unapplied : others;
  const [first, second] = named;
  if (!first) return [];
  const has = second ? 'have' : 'has';
  const warning = ` and ${has} not restarted since, so ${second ? 'they are' : 'it is'} likely to be the next outage`;
  const text = `${nameNodes(named.map(({ comparison }) => comparison.node))} ${has} the same change`;
  return [{ text: unapplied.length > 0 ? text + warning : text, evidence: first.id }];
}

function stateChange(ranked: RankedDifference, node: string, hasPlan: boolean): Fact {
  const { difference, lines } = ranked;
  const { changedAt } = difference;
  const fact = describeObserved(difference, node);
  const [line, ...others] = lines
    .flatMap(({ current }) => current)
    .filter((one) => !isInert(one) && !SECTION.test(one));
  // A plan that sets a new file aside has no diff.
  const isLineNeeded = line !== undefined && others.length === 0 && !(hasPlan && difference.healthy !== null);
  return {
    ...(isLineNeeded ? { text: `${fact.text}, and now has`, quote: pickQuote(line) } : fact),
    ...(changedAt && { changedAt }),
  };
}

function describeObserved(difference: Difference, node: string): Fact {
  const { kind, healthy, current, basis, movedTo, filledBy } = difference;
  const name = getFileName(difference.name);
  const since = basis === 'peers' ? `, unlike on the healthy peers of ${node}` : ` since ${node} was last healthy`;
  const event = healthy === null ? 'was added' : current === null ? 'disappeared' : 'changed';
  const [before, after] = [healthy, current].map((value) => shortenLine(value || 'none', MAX_VALUE_CHARS));
  const compare = (what: string): Fact => {
    if (hasRedactedChange(difference)) return { text: `a secret in ${what} changed${since}` };
    if (before === after) return { text: `${what} changed${since}` };
    return {
      text:
        basis === 'peers'
          ? `${what} is ${after}, but ${before} on healthy peers`
          : `${what} changed from ${before} to ${after}`,
    };
  };
  if (isReplacedData(current)) return { text: `${name} was emptied or replaced${since}` };
  switch (kind) {
    case 'file':
    case 'program':
    case 'entry':
    case 'job':
      if (current === null && movedTo) return { text: `${name} was moved to`, quote: movedTo };
      if (current?.startsWith('certificate'))
        return { text: `${name} ${event}${since}, and is now`, quote: pickQuote(current) };
      if (basis === 'peers' && event === 'changed') return { text: `${name} differs from the healthy peers' copies` };
      return { text: `${name} ${event}${since}` };
    case 'data':
      return { text: `${name} is ${current ?? 'missing'} in the data directory` };
    case 'owner':
    case 'mode':
    case 'attribute':
      return compare(`the ${kind} of ${name}`);
    case 'mount':
      if (current === null) return { text: `${name} is no longer mounted` };
      return { text: `${name} is now mounted as`, quote: pickQuote(current) };
    case 'space': {
      const user = filledBy && `${filledBy.isDeleted ? 'the deleted file ' : ''}${getFileName(filledBy.path)}`;
      const state = current === 'full' ? 'is full' : `has ${current}`;
      return { text: `the file system ${name} ${state}${user ? `, because of ${user}` : ''}` };
    }
    case 'listener':
    case 'lock':
      return { text: `${nameHolder(current)} took ${name}${since}` };
    case 'limit':
      return compare(`the ${name} limit`);
    case 'account':
    case 'certificate':
      return compare(`the ${kind} ${name}`);
    case 'unit':
    case 'sysctl':
    case 'setting':
    case 'interface':
      return compare(name);
    case 'object':
      return compare(difference.name);
    case 'clock':
      return { text: `the host's clock differs from Medic's: ${after}` };
    default:
      return { text: `this ${NETWORK_ENTRY_NAMES[kind]} ${event}${since}`, quote: pickQuote(difference.name) };
  }
}

/** Quotes the error that points to the change or, if there is none, the fatal error. */
function quoteFailure({ message, difference }: RankedDifference, comparison: Comparison): readonly Fact[] {
  const { node, errors, isCrashLooping } = comparison;
  // Ranking trims some messages and extends others.
  const linked = errors.find(({ text }) => message !== null && (text.startsWith(message) || message.startsWith(text)));
  const latest = findFatalError(comparison);
  const error = linked ?? latest;
  if (!error) return [];
  const quote = pickQuote(error.text);
  if (!error.isFatal) return [{ text: `${node} logs`, quote }];
  if (error.source === CONFIG_CHECK) return [{ text: 'the configuration check fails with', quote }];
  const atStart = isCrashLooping ? 'every start fails with' : 'the last start failed with';
  const text = isFailingAtStart(difference.kind, comparison) ? atStart : `${node} last failed with`;
  // A message without a time may be from any start, so a later one in the same log is the last start's.
  const isFollowed = latest !== undefined && latest !== error && latest.source === error.source;
  if (isFollowed && parseLogTime(error.text, 'Z') === null && parseLogTime(latest.text, 'Z') !== null)
    return [
      { text, quote: pickQuote(latest.text) },
      { text: `before that, ${node} logged`, quote },
    ];
  return [{ text, quote }, ...quoteContext(error)];
}

function listDetails([{ difference }, ...related]: Suspect, hasPlan: boolean): readonly Fact[] {
  const { name, syntaxError } = difference;
  if (syntaxError) return [{ text: `${getFileName(name)} ${describeSyntaxError(syntaxError)}` }];
  return related.length > 0 && !hasPlan ? [{ text: `Medic also found ${countRelated(related.length)}` }] : [];
}
