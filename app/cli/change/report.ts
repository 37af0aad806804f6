import { joinWithAnd } from '../../../src/domain/render/format-values.js';
import { maskSecrets } from '../../../src/domain/text/clean.js';
import { listEnvSecrets } from '../../../src/evidence/own-secrets.js';
import { parseReport } from '../../intake/changes/parse-report.js';
import type { CliOptions } from '../cli-options.js';
import { EXIT } from '../exit-codes.js';
import { printJson, type Screen } from '../screen.js';
import { sendReport } from './send-report.js';

type ReportFlag = 'host' | 'environment' | 'revision' | 'author' | 'url' | 'time' | 'id' | 'intake';

export async function reportChange(
  summary: string,
  options: CliOptions & Partial<Readonly<Record<ReportFlag, string>>>,
  screen: Screen,
): Promise<number> {
  const { subject: service, time: at, host, environment, revision, author, url, id, intake } = options;
  const given = parseReport({ summary, service, host, environment, revision, author, url, at, id });
  // Only this machine knows the pipeline's secrets.
  const report = { ...given, summary: maskSecrets(given.summary, { known: listEnvSecrets(process.env) }) };
  const receipt = intake
    ? await sendReport(report, intake)
    : await (await import('./log-locally.js')).logLocally(report, options);
  if (options.json) printJson(screen, 'change-report', receipt);
  else screen.out(`${receipt.isNew ? 'Logged' : 'Already logged'} in ${joinWithAnd(receipt.environments)}.`);
  return EXIT.ok;
}
