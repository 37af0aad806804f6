import { RE2JS } from 're2js';
import type { Alert } from '../../src/domain/dispatch/alert.js';
import { getAlertName, listHostLabels, parseHost } from '../../src/domain/dispatch/alert-labels.js';
import { MedicError } from '../../src/domain/errors.js';
import { splitWords } from '../ask/assumed-violations.js';

/** What a person typed after `medic investigate`. */
export interface Selector {
  readonly hasFilters: boolean;
  readonly matchesLabels: (alert: Alert) => boolean;
  /** Everything but the label filters: names, or a complaint in plain words. */
  readonly text: string;
  readonly words: readonly string[];
}

const FILTER_START = /^\s*(?:[\w:]*\{|[a-z_][\w.]*(?:=|!=|!~))/i;
const MATCHER = /\s*([a-z_][\w.]*)\s*(=~|!~|!=|=)(?:\s*"((?:[^"\\]|\\.)*)"|((?:\{[\d,]+\}|[^,"\s])*))\s*,?/giy;

/** Filters are written as in PromQL, with optional braces and quotes. Throws `MEDIC_USAGE`. */
export function parseSelector(args: readonly string[]): Selector {
  const tests = args.filter((arg) => FILTER_START.test(arg)).flatMap(parseFilter);
  const text = args
    .filter((arg) => !FILTER_START.test(arg))
    .join(' ')
    .trim();
  return {
    hasFilters: tests.length > 0,
    matchesLabels: (alert) => tests.every((test) => test(alert)),
    text,
    words: splitWords(text),
  };
}

function parseFilter(filter: string): ((alert: Alert) => boolean)[] {
  const [, name, inner] = /^([\w:]*)\{(.*)\}$/s.exec(filter.trim()) ?? [];
  const body = `${name ? `alertname=${name},` : ''}${inner ?? filter}`.trim();
  const matchers = [...body.matchAll(MATCHER)];
  if (matchers.map(([whole]) => whole).join('') !== body) throw buildUsageError(filter, 'it cannot be parsed');
  return matchers.map(([, label = '', operator = '', quoted, bare = '']) => {
    const wanted = quoted?.replace(/\\(["\\])/g, '$1') ?? bare;
    const pattern = operator.endsWith('~') ? compile(wanted, filter) : null;
    return ({ labels }) => {
      const value = Object.hasOwn(labels, label) ? (labels[label] ?? '') : '';
      return (pattern ? pattern.matches(value) : value === wanted) !== operator.startsWith('!');
    };
  });
}

function compile(pattern: string, filter: string): RE2JS {
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    throw buildUsageError(filter, (error as Error).message);
  }
}

const buildUsageError = (filter: string, why: string) =>
  new MedicError(
    'MEDIC_USAGE',
    `invalid label filter \`${filter}\`: ${why}`,
    'Write it like `severity=critical` or `job=~"mysql|redis"`.',
  );

const NAME_LABELS = ['service', 'app', 'job', 'cluster', 'namespace', 'pod', 'deployment', 'statefulset'];

/** Lists what a person may call the thing that an alert is about, in lower case. */
function listPlaceNames({ labels }: Alert): readonly string[] {
  const addresses = listHostLabels(labels);
  const hosts = addresses.flatMap((address) => parseHost(address) ?? []);
  const shortNames = hosts.map((host) => (/^[\d.]+$/.test(host) ? host : host.replace(/\..*/, '')));
  const names = NAME_LABELS.flatMap((label) => labels[label] ?? []);
  return [...addresses, ...hosts, ...shortNames, ...names].map((name) => name.toLowerCase());
}

export interface Selection {
  readonly alerts: readonly Alert[];
  /** True if some word names neither an alert nor a place, which makes the text a complaint. */
  readonly hasOtherWords: boolean;
}

/**
 * Keeps the alerts that have one of the named alert names and are in one of the named places.
 *
 * @param known - The words that name a configured host or service, each with a test for the alerts about it.
 */
export function selectAlerts(
  all: readonly Alert[],
  { matchesLabels, words, text }: Selector,
  known: ReadonlyMap<string, (alert: Alert) => boolean>,
): Selection {
  const hasName = (alert: Alert, word: string) => getAlertName(alert).toLowerCase() === word;
  const isAt = (alert: Alert, word: string) => listPlaceNames(alert).includes(word) || known.get(word)?.(alert);
  // The names of Grafana's alerts often have spaces.
  const terms = all.some((alert) => hasName(alert, text.toLowerCase())) ? [text.toLowerCase()] : words;
  const names = terms.filter((word) => all.some((alert) => hasName(alert, word)));
  const places = terms.filter(
    (word) => !names.includes(word) && (known.has(word) || all.some((one) => isAt(one, word))),
  );
  const isNamed = (alert: Alert) =>
    names.length + places.length > 0 &&
    (names.length === 0 || names.some((word) => hasName(alert, word))) &&
    (places.length === 0 || places.some((word) => isAt(alert, word)));
  return {
    alerts: all.filter((alert) => matchesLabels(alert) && (text === '' || isNamed(alert))),
    hasOtherWords: terms.length > names.length + places.length,
  };
}
