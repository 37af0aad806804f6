import { relative } from 'node:path';
import { formatAge } from '../../../src/domain/text/age.js';
import { EXIT } from '../exit-codes.js';
import { printJson, type Screen } from '../screen.js';
import { printTable } from '../table.js';
import { type CheckOptions, listMistakes, loadChosenChecks, type SubjectChecks } from './load.js';

/** Implements `medic check list`. Exits with 3 if a health check file is invalid. */
export async function listChecks(options: CheckOptions, screen: Screen): Promise<number> {
  const loaded = await loadChosenChecks(options, screen);
  const checks = loaded.flatMap(describeChecks);
  const mistakes = listMistakes(loaded);
  if (options.json) printJson(screen, 'checks', { checks, mistakes });
  else
    printTable(screen, {
      heads: ['SUBJECT', 'CHECK', 'SEVERITY', 'FOR', 'FROM', 'TITLE'],
      cut: ['FROM'],
      rows: checks.map(({ subject, id, enabled, severity, forMs, from, title, params }) => [
        subject,
        id,
        enabled ? (severity ?? 'default') : 'disabled',
        forMs === 0 ? '-' : formatAge(forMs),
        from.startsWith('/') ? relative('.', from) : from,
        [title, ...Object.entries(params).map(([name, value]) => `[${name}: ${JSON.stringify(value)}]`)].join(' '),
      ]),
    });
  return mistakes.length > 0 ? EXIT.findings : EXIT.ok;
}

function describeChecks({ name: subject, set }: SubjectChecks) {
  const coded = set.codedChecks.map(({ name: id, title, use }) => {
    const { enabled = true, severity, forMs = 0 } = set.tunings.find((tuning) => tuning.id === id) ?? {};
    // A check that is implemented in code, rather than YAML, may have no fixed severity to show, because it chooses a
    // severity for each failure.
    const shownSeverity = severity ?? (use === 'evidence' ? 'info' : null);
    return {
      subject,
      id,
      title,
      enabled,
      severity: shownSeverity,
      forMs,
      from: 'built-in',
      roles: null,
      params: {},
      when: null,
    };
  });
  const written = set.checks.map(({ id, title, enabled, severity, forMs, origin, roles = null, params, when }) => {
    return { subject, id, title, enabled, severity, forMs, from: origin, roles, params, when: when.text };
  });
  return [...coded, ...written];
}
