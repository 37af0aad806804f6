import { CONNECTION_ERROR } from '../../../../src/domain/drift/container.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { open, refuted, supported, undecided, withFacts } from '../../verdicts/assessment.js';
import { describeExit, type PodMode, quoteLog } from '../diagnosis.js';
import { hasRun } from '../lookup.js';
import { describeConfigChange } from '../repair/describe.js';
import { listChangedConfigMaps } from '../repair/plan.js';
import type { ConfigChange, ConfigMapUse, PodReport } from '../state.js';

/** A program that rejects its configuration logs the error just before it exits. */
const LAST_LINES = 5;
const MIN_WORD_LENGTH = 3;

export const badConfigMap: PodMode = {
  id: 'bad-configmap',
  title: 'a change to a ConfigMap broke the pod',
  claim: 'was broken by a ConfigMap change',
  behind: ({ pod }) => hasRun(pod) || (pod.health.kind === 'stuck' && pod.uid !== undefined),
  action: 'restore-configmap',
  advise: ({ pod, workload, definition }) =>
    `Revert the change to the ConfigMap${workload.owner ? ` in ${definition}` : ''}, then restart pod ${pod.name}`,
  /**
   * Blames a ConfigMap that changed since the last successful pod start, provided that the last log lines mention what
   * changed or the container logged nothing. A recent change alone is not enough evidence.
   */
  assess(facts) {
    const { pod, workload, log, upstream, reportId } = facts;
    const changed = listChangedConfigMaps(workload);
    if (changed.length === 0) {
      const unknown = workload.configMaps.find(({ current, goodHash }) => !current || !goodHash);
      if (unknown) return open(0.2, `Medic cannot compare configmap/${unknown.name} with a known good version`);
      return refuted('no ConfigMap has changed since a pod last started successfully', { against: [reportId] });
    }
    const redirecting = findRedirectingEdit(facts);
    if (redirecting && upstream) {
      const change = describeConfigChange(redirecting);
      const found = supported(0.95, `${change}, and ${pod.name} cannot reach that address: "${upstream.line}"`, {});
      const quote = { text: 'its log says', quote: upstream.line, id: reportId };
      return { ...withFacts(found, { text: change, id: reportId }, quote), suspectsEdit: true };
    }
    const messages = [
      // Any failed connection is logged with words such as `server` and `http`, which most edits also have.
      ...(log?.lines.slice(-LAST_LINES).filter((line) => !(upstream?.host && CONNECTION_ERROR.test(line))) ?? []),
      ...(pod.health.kind === 'stuck' ? [pod.health.message] : []),
    ];
    const cited = { for: [reportId, log?.id ?? null] };
    for (const configMap of changed) {
      const words = configMap.changes.flatMap(listChangedWords);
      const line = messages.findLast((message) => toWords(message).some((word) => words.includes(word)));
      if (!line) continue;
      const change = describeConfigChange(configMap);
      const found = supported(0.95, `${change}, and ${pod.name} reports "${toOneLine(line, 200)}"`, cited);
      return withFacts(found, { text: change, id: reportId }, quoteLog(facts, log?.lines.includes(line) ? line : null));
    }
    const what = changed.map(describeConfigChange).join('; ');
    if (upstream)
      return undecided(
        `${what}, but the log does not mention the change`,
        { checkNext: 'whether the pod works without the edit' },
        cited,
      );
    return log?.lines.length === 0
      ? supported(0.85, `${what}, and since then ${describeExit(facts)}`, cited)
      : open(0.5, `${what}, but the log does not mention the change`, cited);
  },
};

/** Finds the ConfigMap whose edit introduced the host or port that the pod cannot reach. */
export function findRedirectingEdit({ workload, upstream }: PodReport): ConfigMapUse | undefined {
  if (!upstream?.host) return undefined;
  const { line, host, service, status } = upstream;
  const port = /(?:^:|\bport[ =])(\d+)/.exec(line.slice(line.lastIndexOf(host) + host.length))?.[1];
  // A Service without endpoints fails on every port, and also for the lines that named it before.
  const isEmpty = status === 'empty';
  const parts = [host.toLowerCase(), service?.name, isEmpty ? undefined : port].flatMap((part) => part ?? []);
  const names = (lines: readonly string[], part: string) =>
    omitComments(lines)
      .join(' ')
      .toLowerCase()
      .split(/[^\w.-]+/)
      .some((word) => word === part || word.startsWith(`${part}.`));
  const redirects = ({ added, removed }: ConfigChange) =>
    (!isEmpty || removed.length > 0) && parts.some((part) => names(added, part) && !names(removed, part));
  return listChangedConfigMaps(workload).find(({ changes }) => changes.some(redirects));
}

const omitComments = (lines: readonly string[]) => lines.filter((line) => !/^\s*(#|;|\/\/)/.test(line));

const toWords = (text: string): readonly string[] =>
  (text.toLowerCase().match(/\w+(?:[.-]\w+)*/g) ?? []).filter((word) => word.length >= MIN_WORD_LENGTH);

/** Returns the key's name and the words in its added or removed lines. Comment lines are ignored. */
const listChangedWords = ({ key, removed, added }: ConfigChange): readonly string[] =>
  toWords([key, ...omitComments([...removed, ...added])].join(' '));
