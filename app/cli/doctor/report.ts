import type { Finding } from '../../../src/domain/finding.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { groupBy } from '../../../src/util/group-by.js';
import { printJson, type Screen } from '../screen.js';
import { printTable } from '../table.js';

export interface ReportOptions {
  readonly json?: boolean;
  /** Also shows the checks that passed, and the notes. */
  readonly all?: boolean;
  /** Also prints the statements that turn on optional features. */
  readonly sql?: boolean;
}

const PROBLEMS: readonly Finding['state'][] = ['fix', 'unreachable', 'busy'];

/** Prints the problems, and one line for the rest. That line goes to stderr, so that a pipe gets only rows. */
export function printFindings(findings: readonly Finding[], { json, all, sql }: ReportOptions, screen: Screen): void {
  if (json) {
    const released = findings.map(({ check, state, seen, script }) => ({ check, state, seen, script }));
    printJson(screen, 'doctor', released);
    return;
  }
  const problems = mergeFindings(findings.filter(({ state }) => PROBLEMS.includes(state)));
  const others = findings.filter(({ state }) => !PROBLEMS.includes(state));
  const shown = all ? findings : [...problems, ...mergeFindings(others.filter(({ isProminent }) => isProminent))];
  if (shown.length > 0)
    printTable(screen, {
      heads: ['CHECK', 'STATE', 'DETAILS'],
      rows: shown.map((one) => [one.check, screen.isTty ? formatState(one) : one.state, one.seen]),
    });
  const scripts = findings.flatMap(({ state, script }) => (script && (sql || state !== 'absent') ? script : []));
  for (const script of new Set(scripts)) for (const line of ['', ...script.split('\n')]) screen.out(line);
  if (!all) screen.err(summarise(problems.length, others));
}

/** Reports a finding once, however many services have it. */
export const mergeFindings = (findings: readonly Finding[]): Finding[] =>
  [...groupBy(findings, ({ state, seen }) => `${state} ${seen}`).values()].flatMap(([first, ...same]) => {
    if (!first) return [];
    return same.length > 0 ? { ...first, check: `${first.check} (+${same.length})` } : first;
  });

function summarise(problems: number, others: readonly Finding[]): string {
  const count = (wanted: Finding['state']) => others.filter(({ state }) => state === wanted).length;
  return [
    problems > 0 ? `${formatCountWithNoun(problems, 'problem')}.` : 'No problems.',
    `${formatCountWithNoun(count('ok'), 'check')} passed, with ${formatCountWithNoun(count('absent'), 'note')}: --all shows them.`,
    ...(count('not running') > 0 ? ['Medic is not running.'] : []),
  ].join(' ');
}

/** `absent` reads like a failure, but marks something optional. Output for scripts keeps the released word. */
const formatState = ({ state }: Finding): string => (state === 'absent' ? 'note' : state);
