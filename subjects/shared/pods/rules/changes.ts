import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import type { Assessment } from '../../../../src/subject/candidate.js';
import { open, refuted, supported } from '../../verdicts/assessment.js';
import { describePod, formatWorkload } from '../lookup.js';
import { isRolloutStuck, listChangedConfigMaps } from '../repair/plan.js';
import type { ConfigChange, ConfigMapUse, PodHealth, TemplateChange } from '../state.js';
import type { PodFacts } from './queries.js';
import { describeExit } from './symptoms.js';

/**
 * The pod template fields that can cause each kind of problem. For a kind that is not listed, any field except the
 * `restartedAt` annotation can be the cause.
 */
const RELEVANT_FIELDS: Partial<Record<PodHealth['kind'], RegExp>> = {
  image: /\.image$|\.imagePull/,
  unschedulable:
    /\.resources\.|\.hostPort$|^spec\.(nodeSelector|affinity|tolerations|topologySpread|volumes|schedulerName|priority)/,
};
const RESTART_STAMP = /^metadata\.annotations\..*restartedAt$/;
const MAX_LISTED = 3;

export function listTemplateChanges(changes: readonly TemplateChange[]): string {
  const more = changes.length > MAX_LISTED ? [`${changes.length - MAX_LISTED} more fields`] : [];
  return [...changes.slice(0, MAX_LISTED).map(({ text }) => text), ...more].join(', ');
}

/**
 * Blames the latest revision if no pod has stayed healthy on that revision and the revision changed a field that can
 * cause the problem.
 */
export function assessRollout(facts: PodFacts): Assessment {
  const { pod, workload, reportId } = facts;
  const { revision, goodRevision, templateChanges } = workload;
  const [name, cited] = [formatWorkload(workload), { against: [reportId] }];
  if (!goodRevision || !revision) return open(0.2, `no revision of ${name} is known to have been healthy`, cited);
  if (revision === goodRevision)
    return refuted(`${name} is at revision ${revision}, which is its last known good revision`, cited);
  if (pod.uid && pod.revision !== revision) return refuted(`${pod.name} does not run the new revision`, cited);
  const relevant = RELEVANT_FIELDS[pod.health.kind];
  const changes = templateChanges.filter(({ path }) => relevant?.test(path) ?? !RESTART_STAMP.test(path));
  if (changes.length === 0) return refuted(`no change in revision ${revision} could cause the problem`, cited);
  const because = `${name} changed ${listTemplateChanges(changes)}, and since then ${describeExit(facts)}`;
  return supported(0.9, because, { for: [reportId, facts.log?.id ?? null] });
}

export function assessStuckRollout(facts: PodFacts): Assessment {
  const { pod, workload, reportId } = facts;
  if (!isRolloutStuck(facts)) return refuted(`${pod.name} runs the current revision`, { against: [reportId] });
  const because = `${formatWorkload(workload)} was corrected in revision ${workload.revision}, but has not replaced ${pod.name}, which is on ${pod.revision}; ${describePod(pod)}`;
  return supported(0.95, because, { for: [reportId] });
}

/**
 * Number of final log lines to search. A program that rejects its configuration logs the error just before it exits.
 */
const LAST_LINES = 5;

/**
 * Blames a ConfigMap that changed since the last successful pod start, provided that the last log lines mention what
 * changed or the container logged nothing. A recent change alone is not enough evidence.
 */
export function assessConfigMap(facts: PodFacts): Assessment {
  const { pod, workload, log, reportId } = facts;
  const changed = listChangedConfigMaps(workload);
  if (changed.length === 0) {
    const unknown = workload.configMaps.find(({ current, goodHash }) => !current || !goodHash);
    if (unknown) return open(0.2, `Medic cannot compare configmap/${unknown.name} with a known good version`);
    return refuted('no ConfigMap has changed since a pod last started successfully', { against: [reportId] });
  }
  const messages = [
    ...(log?.lines.slice(-LAST_LINES) ?? []),
    ...(pod.health.kind === 'stuck' ? [pod.health.message] : []),
  ];
  const cited = { for: [reportId, log?.id ?? null] };
  for (const configMap of changed) {
    const words = configMap.changes.flatMap(listChangedWords);
    const line = messages.findLast((message) => toWords(message).some((word) => words.includes(word)));
    if (line)
      return supported(
        0.95,
        `${describeConfigChange(configMap)}, and ${pod.name} reports "${toOneLine(line, 200)}"`,
        cited,
      );
  }
  const what = changed.map(describeConfigChange).join('; ');
  return log?.lines.length === 0
    ? supported(0.85, `${what}, and since then ${describeExit(facts)}`, cited)
    : open(0.5, `${what}, but the log does not mention the change`, cited);
}

const MIN_WORD_LENGTH = 3;

const toWords = (text: string): readonly string[] =>
  (text.toLowerCase().match(/\w+(?:[.-]\w+)*/g) ?? []).filter((word) => word.length >= MIN_WORD_LENGTH);

/**
 * Returns the name of a changed ConfigMap key, plus the words in the lines that were added to or removed from its
 * value. Comment lines are ignored.
 */
const listChangedWords = ({ key, removed, added }: ConfigChange): readonly string[] =>
  toWords([key, ...[...removed, ...added].filter((line) => !/^\s*(#|;|\/\/)/.test(line))].join(' '));

export const describeConfigChange = ({ name, changes }: ConfigMapUse): string =>
  `configmap/${name} ${changes.map(describeKeyChange).join(', ')}`;

function describeKeyChange({ key, removed, added }: ConfigChange): string {
  const [before, after] = [removed, added].map((lines) => lines.filter(Boolean).join(' | '));
  if (before && after) return `changed ${key} from "${before}" to "${after}"`;
  if (after) return `added "${after}" to ${key}`;
  if (before) return `removed "${before}" from ${key}`;
  return `changed ${key} (the change is in binary data, whitespace or redacted text)`;
}
