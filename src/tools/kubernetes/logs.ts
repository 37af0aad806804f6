import type { V1Pod } from '@kubernetes/client-node';
import { describeFailure, KubernetesError } from '../../kubernetes/objects.js';
import { takeChars, takeLast } from './filters/lines.js';
import { filterText, MAX_READ_MS, type Output, type Pipeline } from './output.js';
import { type Reader, toUrl } from './read.js';
import { isPodReady, listSelectedPods, readObjects, type Selection, toQuery } from './selection.js';
import { parseAgeSeconds } from './table.js';

/** Without a filter or a range, the end of a log is what a reader wants. */
const DEFAULT_LINES = '200';
/** Read ahead of a tail, so that a secret which spans lines is recognised even if the tail begins inside it. */
const CONTEXT_LINES = 100;

/** Streams a plain-text response through a pipeline. Throws `KubernetesError`. */
export async function streamText({ client, signal }: Reader, path: string, pipeline: Pipeline): Promise<Output> {
  const outputs: Promise<Output>[] = [];
  const consume = (body: AsyncIterable<Uint8Array>) => {
    outputs.push(filterText(body, pipeline));
    return Promise.allSettled(outputs);
  };
  const answer = await client.request({ path, signal, headers: { accept: '*/*' }, consume, timeoutMs: MAX_READ_MS });
  const [output] = outputs;
  if (!output) throw new KubernetesError(describeFailure(answer), answer.status);
  return output;
}

/** Reads a log by its API path. Limits are applied after masking, because a cut could leave half of a secret. */
export async function readLog(
  reader: Reader,
  path: string,
  pipeline: Pipeline,
): Promise<Output & { readonly isTail: boolean }> {
  const { pathname, searchParams: query } = toUrl(path);
  const [tail, chars] = ['tailLines', 'limitBytes'].map((key) =>
    /^\d+$/.test(query.get(key) ?? '') ? Number(query.get(key)) : undefined,
  );
  query.delete('limitBytes');
  if (tail !== undefined) query.set('tailLines', String(tail + CONTEXT_LINES));
  const limits = [...(tail === undefined ? [] : [takeLast(tail)]), ...(chars ? [takeChars(chars)] : [])];
  const output = await streamText(reader, `${pathname}?${query}`, {
    ...pipeline,
    filters: [...limits, ...pipeline.filters],
  });
  return {
    ...output,
    linesRead: Math.min(output.linesRead, tail ?? Infinity),
    isTail: output.linesRead > (tail ?? Infinity),
  };
}

export interface LogSource {
  readonly title: string;
  readonly path: string;
}

/** Lists the logs that a command names. Those of pods that are not ready come first. */
export async function listLogSources(
  reader: Reader,
  selection: Selection,
  isFiltered: boolean,
): Promise<readonly LogSource[]> {
  const { options } = selection;
  const found = await readObjects<V1Pod>(reader, selection);
  const pods =
    selection.kind.resource === 'pods' || !found[0]
      ? found
      : await listSelectedPods(reader, { metadata: found[0].metadata, spec: found[0].spec as object });
  const hasRange = isFiltered || ['since', 'since-time', 'limit-bytes'].some((name) => options[name]);
  const tail = options.tail ?? (hasRange ? '-1' : DEFAULT_LINES);
  return pods
    .sort((a, b) => Number(isPodReady(a)) - Number(isPodReady(b)))
    .flatMap(({ metadata: { namespace, name, annotations } = {}, spec }) => {
      const main =
        options.container ?? annotations?.['kubectl.kubernetes.io/default-container'] ?? spec?.containers[0]?.name;
      const all = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map((one) => one.name);
      return (options['all-containers'] === 'true' ? all : [main]).map((container) => {
        const query = toQuery({
          container,
          previous: options.previous,
          timestamps: options.timestamps,
          tailLines: tail === '-1' ? undefined : tail,
          limitBytes: options['limit-bytes'],
          sinceSeconds: options.since && String(parseAgeSeconds(options.since) || ''),
          sinceTime: options['since-time'],
        });
        return {
          title: `${name}, container ${container}`,
          path: `/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`,
        };
      });
    });
}
