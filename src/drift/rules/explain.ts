import { type Comparison, type Difference, EXISTENCE_KINDS, type FactKind } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import type { LineChange } from '../rank/changed-lines.js';
import { POINTS, sumPoints } from '../rank/clues.js';
import { NETWORK_KINDS } from '../rank/error-classes.js';
import { EXPLAINS_FAILURE, type RankedDifference, rankDifferences } from '../rank/rank.js';

/** The differences that one event left behind, most suspicious first. `lines` has only the edits that are to blame. */
export type Suspect = readonly [RankedDifference, ...RankedDifference[]];

/**
 * Lists the changes that could explain the failure about equally well. There is one if the evidence is clear, and none
 * if no difference is linked to the failure.
 */
export function listSuspects(comparison: Comparison, symptoms: readonly string[]): readonly Suspect[] {
  const ranked = rankDifferences(comparison, symptoms);
  const linked = ranked
    .filter(({ score }) => score >= EXPLAINS_FAILURE)
    .map((one) => traceToFile(one, ranked, comparison));
  const suspects: [RankedDifference, ...RankedDifference[]][] = [];
  for (const one of linked) {
    const same = suspects.find((members) => members.some((other) => isSameEvent(one.difference, other.difference)));
    if (!same) suspects.push([one]);
    else if (!same.some(({ difference }) => difference === one.difference)) same.push(one);
  }
  const best = suspects[0]?.[0].score ?? 0;
  return suspects.filter(([{ score }]) => best - score < POINTS.related).flatMap(splitByLine);
}

/**
 * Lists the changes on a working node's host that certainly block traffic to or from another member.
 *
 * @param peerAddresses - The addresses of the members that matter. The default is all other members.
 */
export function listNetworkSuspects(
  comparison: Comparison,
  peerAddresses = comparison.dependencies.peerAddresses,
): readonly Suspect[] {
  const dependencies = { ...comparison.dependencies, peerAddresses };
  return listSuspects({ ...comparison, dependencies, errors: [] }, []).filter(
    ([{ difference }]) => NETWORK_KINDS.includes(difference.kind) && !difference.wasHealthyWith,
  );
}

/**
 * Lists the changes to the files that the process reads at startup, if it exited with an error status but no message.
 * No evidence links these changes to the failure, but there is no other lead.
 */
export function listSilentExitSuspects(comparison: Comparison): readonly Suspect[] {
  const { errors, dependencies, notChecked } = comparison;
  // Give up if a file, the host or its systemd journal could not be read. The message or the cause may be there.
  if (notChecked.some(({ what }) => /\/|^the host |^journal$/.test(what))) return [];
  const messages = errors.filter(({ isFatal, text }) => isFatal && !text.includes('Main process exited'));
  if (messages.length === 0 || !messages.every(({ text }) => /^exited with status \d+(,|$)/.test(text))) return [];
  return rankDifferences(comparison)
    .filter(({ difference: { name, wasHealthyWith } }) => dependencies.startFiles.includes(name) && !wasHealthyWith)
    .filter(({ difference, lines }) => lines.length > 0 || difference.hunks === undefined)
    .flatMap((one) => splitByLine([{ ...one, reasons: [SILENT_EXIT_REASON] }]));
}

const SILENT_EXIT_REASON =
  'the process exits without a message, and this is the only change to the files that it reads at startup';

const SET_IN_FILES: readonly FactKind[] = ['unit', 'limit', 'setting'];

/** Replaces a changed property with the file edit that set it, because reverting only the effect would not last. */
function traceToFile(
  effect: RankedDifference,
  ranked: readonly RankedDifference[],
  { startedAt }: Comparison,
): RankedDifference {
  const { kind, name } = effect.difference;
  if (!SET_IN_FILES.includes(kind)) return effect;
  for (const { difference, lines } of ranked) {
    const setting = lines.filter((line) => isSetBy(line, name));
    // Do not blame a file that changed after startup, because some services save runtime changes to their config file.
    const isEcho = kind === 'setting' && startedAt !== null && (difference.changedAt ?? '') > startedAt;
    if (setting.length > 0 && !isEcho) return { ...effect, difference, lines: setting };
  }
  return effect;
}

/**
 * Checks whether an edit sets a property. Names are matched loosely, because systemd reports `CPUQuota` as
 * `CPUQuotaPerSecUSec`, and `LimitNOFILE` sets `nofile`.
 */
function isSetBy({ healthy, current }: LineChange, property: string): boolean {
  const normalize = (name: string) => name.toLowerCase().replace(/^(default)?(limit)?|[-_]/g, '');
  const wanted = normalize(property.split('.').at(-1) ?? property);
  const keys = [...healthy, ...current].map((line) => normalize(/^\s*([\w-]+)/.exec(line)?.[1] ?? ''));
  return keys.some((key) => key !== '' && (wanted === key || (key.length >= 4 && wanted.startsWith(key))));
}

/** Checks whether one command or edit probably made both differences. */
function isSameEvent(a: Difference, b: Difference): boolean {
  if (a.name === b.name) return true;
  const isNested = a.name.startsWith('/') && (isWithin(a.name, b.name) || isWithin(b.name, a.name));
  if (EXISTENCE_KINDS.includes(a.kind) && EXISTENCE_KINDS.includes(b.kind))
    return (a.current === null && b.current === null) || (isNested && (a.current === null || b.current === null));
  if (a.kind === 'mount' || b.kind === 'mount') return isNested;
  if (a.kind !== b.kind) return false;
  return isNested || a.current === b.current || a.current === 'present' || b.current === 'present';
}

/** Keeps the edits of a file that the errors point at. If they point at none of several, each is a suspect. */
function splitByLine(suspect: Suspect): readonly Suspect[] {
  const [first, ...others] = suspect;
  const { lines, difference } = first;
  if (lines.length < 2 || difference.healthy === null || difference.current === null) return [suspect];
  const best = Math.max(...lines.map(({ signals }) => sumPoints(signals)));
  if (best === 0) return lines.map((line) => [{ ...first, lines: [line] }]);
  return [[{ ...first, lines: lines.filter(({ signals }) => sumPoints(signals) === best) }, ...others]];
}
