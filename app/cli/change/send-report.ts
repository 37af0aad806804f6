import { setTimeout as pause } from 'node:timers/promises';
import * as z from 'zod';
import { ERRORS, type ErrorCode, MedicError } from '../../../src/domain/errors.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { toWebUrl } from '../../../src/evidence/change-log.js';
import { joinUrl, REQUEST_TIMEOUT_MS, readBody, USER_AGENT } from '../../../src/util/http-request.js';
import { fetchExternal } from '../../../src/util/proxy-fetch.js';
import type { ReportReceipt } from '../../intake/changes/log-report.js';
import type { ChangeReport } from '../../intake/changes/parse-report.js';

const RETRY_DELAYS_MS = [500, 2_000];
const MAX_RESPONSE_BYTES = 1024 ** 2;

const Receipt = z.object({ isNew: z.boolean(), environments: z.array(z.string()) });
const Refusal = z.object({
  error: z.string(),
  code: z
    .enum(Object.keys(ERRORS) as ErrorCode[])
    .optional()
    .catch(undefined),
});

/** Tries three times while the intake is unreachable. Throws `MEDIC_INTAKE_*`, or the intake's own refusal. */
export async function sendReport(report: ChangeReport, intake: string): Promise<ReportReceipt> {
  const [base, token = ''] = [toWebUrl(intake), process.env.MEDIC_INTAKE_TOKEN?.trim()];
  if (!base) throw new MedicError('MEDIC_USAGE', "the intake's address must start with http:// or https://");
  if (!/^[ -~]+$/.test(token))
    throw new MedicError(
      'MEDIC_USAGE',
      'MEDIC_INTAKE_TOKEN has no token',
      "Set it to the value of Medic's `intake.token`.",
    );
  const url = joinUrl(base.replace(/\/intake(\/change)?\/*$/, ''), '/intake/change');
  for (const delayMs of RETRY_DELAYS_MS) {
    try {
      return await post(url, token, report);
    } catch (error) {
      if ((error as MedicError).code !== 'MEDIC_INTAKE_UNREACHABLE') throw error;
      await pause(delayMs);
    }
  }
  return post(url, token, report);
}

async function post(url: string, token: string, report: ChangeReport): Promise<ReportReceipt> {
  const { status, json } = await exchange(url, token, report).catch(({ message, cause }: Error) => {
    throw new MedicError('MEDIC_INTAKE_UNREACHABLE', `${url}: ${(cause as Error | undefined)?.message || message}`);
  });
  const receipt = status === 200 && Receipt.safeParse(json).data;
  if (receipt) return receipt;
  const { error = "this is not an answer of Medic's intake", code } = Refusal.safeParse(json).data ?? {};
  const why = toOneLine(error, 500);
  if (code) throw new MedicError(code, why);
  throw new MedicError(
    status >= 500 ? 'MEDIC_INTAKE_UNREACHABLE' : 'MEDIC_INTAKE_REFUSED',
    `${url}: HTTP ${status}, ${why}`,
  );
}

async function exchange(url: string, token: string, report: ChangeReport) {
  const { status, body } = await fetchExternal(url, {
    method: 'POST',
    headers: { ...USER_AGENT, authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(report),
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    // A redirect could take the token elsewhere.
    redirect: 'manual',
  });
  return { status, json: parseJsonOrUndefined(await readBody(body, MAX_RESPONSE_BYTES, () => {})) };
}
