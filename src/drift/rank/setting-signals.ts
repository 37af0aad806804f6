import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { type Clue, findStrongest, POINTS, type Signal, signalIf } from './clues.js';
import { listContainerSignals } from './container-signals.js';
import { findCausedClass, RESOURCE_LIMIT } from './error-classes.js';
import { isRaised, listDistinctiveTerms, listSizeTerms, listWords, measureMention, parseAmount } from './mentions.js';

export function listSettingSignals(
  difference: Difference,
  comparison: Comparison,
  clues: readonly Clue[],
): readonly Signal[] {
  const { process, dependencies } = comparison;
  const { kind, name, healthy, current } = difference;
  const isResourceLimit = kind === 'limit' || RESOURCE_LIMIT.test(name);
  // A container without a memory limit has a `Memory` of 0.
  const toLimit = (value: string | null) => (name === 'Memory' && value === '0' ? 'infinity' : (value ?? ''));
  if (isResourceLimit && isRaised(toLimit(healthy), toLimit(current))) return [];
  // Ignore a change to systemd's `LoadState` unless the unit was masked. Other changes to it are only symptoms of an
  // invalid or missing unit file.
  if (name === 'LoadState' && current !== 'masked') return [];
  const shortName = name.split('.').at(-1) ?? name;
  const terms = [
    ...listDistinctiveTerms(`${name} ${shortName}`),
    ...(isResourceLimit ? listSizeTerms(current ?? '') : []),
  ];
  // A unit property or limit always affects the process, whereas most kernel parameters and service settings do not.
  const isLimit = kind === 'unit' || kind === 'limit';
  const applies = isLimit || isDrasticCut(difference);
  const isStalled = process === 'running' && isStarving(difference);
  return [
    ...listContainerSignals(difference, comparison, clues),
    ...findStrongest(clues, ({ text, label }) => {
      // For a service setting, also look for the individual words of its name in the service's error messages. Do not
      // do so for a kernel parameter, where a word such as `tcp` would match only by chance.
      const mention = measureMention(text, terms, kind === 'setting' ? listWords(shortName) : []);
      return mention === 0 ? null : { points: mention * POINTS.related, reason: `${label} is about this setting` };
    }),
    ...findStrongest(clues, (clue) => {
      const caused = findCausedClass(name, dependencies, clue);
      return caused ? { points: POINTS.related, reason: `the change can cause ${caused.name}` } : null;
    }),
    ...signalIf(isStalled, POINTS.related, 'the new value is low enough to stall the process'),
    { points: applies ? POINTS.related : POINTS.weak, reason: 'this setting affects the process' },
  ];
}

/** With fewer local ports than this, a node cannot open all of its connections. */
const MIN_LOCAL_PORTS = 64;
const DEFAULT_LOCAL_PORTS = 28_232;
/** Deliberate tuning rarely cuts a capacity by this factor, but a wrong unit or missing digits can. */
const DRASTIC_FACTOR = 64;
const CAPACITY_NAME = /max|mem|size|len\b|capacity|limit|quota|rate|bandwidth|ttl/;
const SIZE = /^\d+(\.\d+)?([KMGT]i?B?|B)?$/;
const MAX_TINY_BYTES = 1024 ** 2;

const countPorts = (ranges: string): number =>
  [...ranges.matchAll(/(\d+)[-\s]+(\d+)/g)].reduce((sum, [, first, last]) => sum + Number(last) - Number(first) + 1, 0);

function isDrasticCut({ kind, name, healthy, current }: Difference): boolean {
  if (healthy === null || current === null) return false;
  if (name.endsWith('port_range')) return countPorts(current) < MIN_LOCAL_PORTS;
  if (name.endsWith('reserved_ports')) return countPorts(current) > DEFAULT_LOCAL_PORTS - MIN_LOCAL_PORTS;
  // If a value consists of several numbers, compare only the last one, which sets the upper limit.
  const [before = '', after = ''] = [healthy, current].map((value) => value.split(' ').at(-1));
  if (!CAPACITY_NAME.test(name) || !SIZE.test(before) || !SIZE.test(after)) return false;
  const [from, to] = [parseAmount(before), parseAmount(after)];
  // In a service's settings, 0 usually means unlimited. A change from 0 is drastic only if it sets a tiny byte size.
  if (kind === 'setting' && (from === 0 || to === 0)) return to > 0 && to <= MAX_TINY_BYTES && after.endsWith('B');
  return to * DRASTIC_FACTOR <= from;
}

const MAX_STARVED_CPU_MS = 100;
const MAX_STARVED_MEMORY_BYTES = 128 * 1024 ** 2;
/** Matches the limits on open files and threads. A server that runs out of either may keep retrying instead of exiting. */
const HANDLE_LIMIT = /^(nofile|nproc|LimitNOFILE|LimitNPROC|TasksMax)$/;
const MAX_STARVED_HANDLES = 64;

/** Checks whether a change leaves a process with so little of a resource that it stalls without logging an error. */
function isStarving(difference: Difference): boolean {
  const { kind, name, healthy, current } = difference;
  if (kind === 'setting') {
    const isSize = current?.endsWith('B') || parseAmount(healthy ?? '') >= MAX_TINY_BYTES;
    return (
      isSize && parseAmount(current ?? '') <= MAX_TINY_BYTES && !/log|cache/.test(name) && isDrasticCut(difference)
    );
  }
  if (name === 'CPUQuotaPerSecUSec') return Number(/^([\d.]+)ms$/.exec(current ?? '')?.[1]) <= MAX_STARVED_CPU_MS;
  if (name === 'NanoCpus') return current !== '0' && Number(current) / 1e6 <= MAX_STARVED_CPU_MS;
  if (name === 'MemoryHigh') return parseAmount(current ?? '') <= MAX_STARVED_MEMORY_BYTES;
  if (HANDLE_LIMIT.test(name)) return parseAmount(current ?? '') <= MAX_STARVED_HANDLES;
  return name === 'FreezerState' && current === 'frozen';
}
