import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { noResponse } from '../../../src/subject/observer.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import type { ImplicitLayout, ImplicitState, Survey } from './state.js';
import { defineImplicitSubject } from './subject.js';
import { buildSurveyCommand, parseSurvey } from './survey.js';

const LIMITS = { timeoutMs: 12_000, maxBytes: 1024 * 1024, canShareConnection: true } as const;

/** Connects to nothing until the state is read. */
export function openImplicit(layout: ImplicitLayout, host: Host | undefined, now: () => number): OpenSubject {
  let latest: ImplicitState = { ...layout, at: instant(now()) };

  async function readHost(from: Host, signal?: AbortSignal): Promise<Reading<Survey>> {
    const origin = { at: instant(now()), source: from.name };
    const { output, outcome } = await runAndCollect(from, { command: buildSurveyCommand(layout), ...LIMITS }, signal);
    const survey = parseSurvey(output);
    return survey.ok
      ? known(survey.value, origin)
      : gap(toOneLine(explainMissingExitCode(outcome) ?? survey.why, 200), origin);
  }

  return {
    subject: defineImplicitSubject(() => latest),
    observer: {
      async observe(_tier, signal) {
        latest = { ...layout, at: instant(now()), survey: host && (await readHost(host, signal)) };
        return latest;
      },
      http: async ({ api }) => noResponse(`${layout.name} has no API named ${api}`),
      close: async () => {},
    },
    hosts: new Map(host && [[host.name, host]]),
    noHostReason: layout.host && layout.lack?.reason,
    endpoints: () => ({}),
  } satisfies OpenSubject<ImplicitState> as OpenSubject;
}
