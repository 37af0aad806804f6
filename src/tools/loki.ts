import * as z from 'zod';
import type { LokiTool } from '../config/tools.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { formatSeriesLabels } from '../domain/text/series-name.js';
import { READ } from '../policy/classifier.js';
import type { HttpResult } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import type { Tool } from './tool.js';
import { describeUnexpectedResponse, requestWebTool } from './web.js';

export const LOKI = 'loki';

const READ_ONLY_PATHS = /^\/loki\/api\/v1\/(query|query_range|labels|label\/[^/]+\/values|series|index\/stats)$/;
const LABELS_PATH = '/loki/api/v1/labels';

/** Creates the Loki tool. By default a query returns the newest 100 lines from the last hour. */
export function createLoki(settings: LokiTool, env: Env): Tool {
  const { first, see = null } = settings;
  const sendRequest = (path: string, signal?: AbortSignal) => requestWebTool(settings, env, { path, signal });
  return {
    name: LOKI,
    endpoint: new URL(settings.url).host,
    reads: [{ api: LOKI, method: 'GET', path: READ_ONLY_PATHS, classify: () => READ }],
    first: first.map((query) => `/loki/api/v1/query_range?query=${encodeURIComponent(query)}`),
    request: async ({ path }, signal) => formatAsLines(await sendRequest(path, signal)),
    describe: ({ path }, body) => (/\/query/.test(path) ? summarizeLines(body) : null),
    getViewLink: () => see,
    async checkStatus() {
      const answer = await sendRequest(LABELS_PATH);
      if (answer.failure) throw new Error(answer.failure);
      const labels = z
        .object({ status: z.literal('success'), data: z.array(z.string()).optional() })
        .safeParse(parseJsonOrUndefined(answer.body));
      if (!labels.success) throw new Error(describeUnexpectedResponse('a Loki', answer));
      return `${settings.url}, ${formatCountWithNoun(labels.data.data?.length ?? 0, 'label')}`;
    },
    usage: () =>
      `\`${LOKI}\` runs LogQL and returns the newest lines from the last hour: GET /loki/api/v1/query_range?query={LABEL="VALUE"} |= "TEXT"&limit=100. GET ${LABELS_PATH} lists the labels.`,
  };
}

const StreamsSchema = z.object({
  data: z.object({
    resultType: z.literal('streams'),
    result: z.array(
      z.object({
        stream: z.record(z.string(), z.string()),
        values: z.array(z.tuple([z.string(), z.string()]).rest(z.unknown())),
      }),
    ),
  }),
});

/** Merges all streams into timestamped lines, newest first. Numeric results are returned unchanged. */
function formatAsLines(answer: HttpResult): HttpResult {
  const streams = StreamsSchema.safeParse(parseJsonOrUndefined(answer.body));
  if (!streams.success) return answer;
  const lines = streams.data.data.result.flatMap(({ stream, values }) =>
    values.map(([at, line]) => ({
      at: BigInt(at),
      text: `${formatNanoTimestamp(at)} ${formatSeriesLabels(stream)} ${line.trimEnd()}`,
    })),
  );
  const sorted = lines.sort((a, b) => Number(b.at - a.at)).map(({ text }) => text);
  return { ...answer, body: sorted.join('\n') };
}

const formatNanoTimestamp = (at: string): string => new Date(Number(BigInt(at) / 1_000_000n)).toISOString();

function summarizeLines(body: string): string | null {
  if (body === '') return 'no lines';
  const lines = body.split('\n');
  return body.startsWith('{')
    ? null
    : `${formatCountWithNoun(lines.length, 'line')}, latest: ${toOneLine(lines[0] ?? '', 150)}`;
}
