import { MedicError } from '../../../src/domain/errors.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { logReport, type ReportDeps, type ReportReceipt } from './log-report.js';
import { type ChangeReport, parseReport } from './parse-report.js';

export const RATE_WINDOW_MS = 60_000;
const MAX_REPORTS = 600;
/** Lower than `MAX_REPORTS`, so that a pipeline in a loop does not shut out the others. */
const MAX_REPORTS_PER_TARGET = 120;

/** Takes the body of `POST /intake/change`. Rejects with `MEDIC_REPORT_*`, or with the store's error. */
export function createReportReceiver(deps: ReportDeps): (body: string) => Promise<ReportReceipt> {
  let window = { startMs: 0, total: 0, counts: new Map<string, number>() };

  function admit({ service, host }: ChangeReport): void {
    if (Math.abs(deps.now() - window.startMs) >= RATE_WINDOW_MS)
      window = { startMs: deps.now(), total: 0, counts: new Map() };
    const target = service ?? host ?? '';
    const count = window.counts.get(target) ?? 0;
    const refuse = (limit: string) => new MedicError('MEDIC_REPORT_RATE', `a worker accepts ${limit}`);
    if (window.total >= MAX_REPORTS) throw refuse(`${MAX_REPORTS} reports a minute`);
    if (count >= MAX_REPORTS_PER_TARGET)
      throw refuse(`${MAX_REPORTS_PER_TARGET} reports a minute about one service or host, or about none`);
    window.total += 1;
    window.counts.set(target, count + 1);
  }

  return async (body) => {
    const report = parseReport(parseJsonOrUndefined(body));
    admit(report);
    return logReport(report, deps);
  };
}
