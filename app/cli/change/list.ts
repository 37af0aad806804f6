import { resolve } from 'node:path';
import type { LoggedChange } from '../../../src/domain/change-log/logged-change.js';
import { instant } from '../../../src/domain/ids.js';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { listLoggedEnvironments, openChangeLog } from '../../../src/evidence/change-log.js';
import { openHomeStore } from '../../../src/evidence/home.js';
import { groupBy } from '../../../src/util/group-by.js';
import { readRunningSettings } from '../../instance/running-settings.js';
import type { CliOptions } from '../cli-options.js';
import { EXIT } from '../exit-codes.js';
import { printJson, type Screen } from '../screen.js';
import { printTable } from '../table.js';

interface ListOptions extends CliOptions {
  readonly host?: string;
  readonly environment?: string;
  readonly since: number;
  readonly limit: number;
}

/** Like every list for people, it includes private services, which are hidden only from other services' tickets. */
export async function listChanges(options: ListOptions, screen: Screen): Promise<number> {
  const { home, subject, host, environment, since, limit } = options;
  const folder = (await readRunningSettings(home))?.stateDir ?? resolve(home);
  const objects = openHomeStore(folder);
  const log = openChangeLog(objects, { known: [] });
  const query = {
    services: subject ? [subject] : undefined,
    hosts: host ? [host] : undefined,
    sinceMs: Math.max(0, Date.now() - since),
    // A host's clock may be ahead of this one.
    untilMs: Number.POSITIVE_INFINITY,
    limit,
  };
  const logged = await listLoggedEnvironments(objects);
  const environments = environment ? [environment] : logged;
  const lists = await Promise.all(environments.map((one) => log.list({ ...query, environment: one })));
  const found = lists.flatMap((list) => list.changes).sort((a, b) => b.at.localeCompare(a.at));
  const changes = found.slice(0, limit);
  const isCut = found.length > limit || lists.some((list) => list.isCut);
  const unreadable = lists.reduce((sum, list) => sum + (list.unreadable ?? 0), 0);

  if (options.json) printJson(screen, 'changes', { changes, isCut, unreadable });
  else if (changes.length > 0) printChanges(changes, screen);
  else if (logged.length === 0) screen.err(`No change has been logged in ${folder}.`);
  else screen.err(`No change since ${formatUtcTime(instant(query.sinceMs))} matches. Logs: ${logged.join(', ')}.`);
  if (isCut) screen.err('There are more changes, also between these. Raise --limit, or filter them.');
  if (unreadable > 0) screen.err(`warning: left out ${formatCountWithNoun(unreadable, 'damaged change')}`);
  return EXIT.ok;
}

/** A change that was logged in several environments gets one row. */
function printChanges(changes: readonly LoggedChange[], screen: Screen): void {
  const rows = [...groupBy(changes, ({ id, at, summary }) => [id, at, summary].join()).values()].map((copies) => {
    const { at, service, host, source, summary, revision, author, ticket } = copies[0] as LoggedChange;
    const details = [
      revision?.replace(/^([0-9a-f]{7})[0-9a-f]{33}$/, '$1'),
      author && `by ${author}`,
      ticket && `for ${ticket}`,
    ].filter(Boolean);
    return [
      screen.isTty ? formatUtcTime(at, instant(Date.now())) : at,
      copies.map(({ environment }) => environment).join(','),
      [service, host].filter(Boolean).join(' on ') || '-',
      source,
      details.length > 0 ? `${summary} (${details.join(', ')})` : summary,
    ];
  });
  printTable(screen, {
    heads: ['TIME', 'ENVIRONMENT', 'WHERE', 'SOURCE', 'CHANGE'],
    rows,
    cut: ['ENVIRONMENT', 'WHERE'],
  });
}
