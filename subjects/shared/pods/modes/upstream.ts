import { open, supported, undecided, withFacts } from '../../verdicts/assessment.js';
import { type PodMode, quoteLog } from '../diagnosis.js';
import { describePod, hasRun } from '../lookup.js';
import { describeConfigChange } from '../repair/describe.js';
import { listChangedConfigMaps } from '../repair/plan.js';
import { findRedirectingEdit } from './bad-configmap.js';

const STATUSES = {
  ready: 'has ready endpoints',
  empty: 'has no ready endpoints',
  missing: 'does not exist',
  unknown: 'was not checked',
} as const;

export const upstreamUnreachable: PodMode = {
  id: 'upstream-unreachable',
  title: "the pod's log says that it cannot reach something that it depends on",
  claim: 'cannot reach its upstream',
  behind: ({ pod }) => pod.health.kind === 'ready' || (hasRun(pod) && pod.health.kind !== 'out-of-memory'),
  advise: () => 'Check the upstream that the log names, and the network path to it, before you restart any pod',
  assess(facts) {
    const { pod, workload, upstream, reportId } = facts;
    const isPeer = upstream?.status && workload.services?.some(({ name }) => name === upstream.service?.name);
    // A line without an address is enough only to keep a failing probe from leading to a restart.
    if (!upstream || isPeer || (!upstream.host && pod.health.kind !== 'not-ready'))
      return open(0.1, 'no recent log line names an upstream that the pod cannot reach');
    const { line, host = 'its upstream', service, status = 'unknown' } = upstream;
    const name = service && status !== 'unknown' ? `service/${service.name}` : host;
    const known = `${name} ${STATUSES[status]}`;
    const who = 'isInit' in pod.health ? `init container ${pod.health.container} of pod` : 'pod';
    const isDown = status === 'empty' || status === 'missing';
    const edits = listChangedConfigMaps(workload).map(describeConfigChange).join('; ');
    if (edits && (!isDown || findRedirectingEdit(facts))) {
      const checkNext = `whether this edit keeps the pod from reaching ${name}: ${edits}`;
      return {
        ...undecided(`its log says "${line}"; ${known}, but ${edits}`, { checkNext }, { for: [reportId] }),
        suspectsEdit: true,
        // A restart helps with neither cause.
        outranks: ['failing-probe', 'pod-unresponsive'],
      };
    }
    // A release can introduce a wrong address, so it ranks lower only if the upstream exists and is down.
    const found = supported(
      status === 'empty' ? 0.96 : 0.87,
      `${describePod(pod)}; its log says "${line}"; ${known}`,
      {},
    );
    const last = quoteLog(facts);
    return {
      ...withFacts(
        found,
        { text: 'its log says', quote: line, id: reportId },
        ...(pod.health.kind === 'crash-loop' && last.quote && !line.includes(last.quote) ? [last] : []),
        { text: known, id: reportId },
        ...(edits ? [{ text: `${edits}, which may be unrelated`, id: reportId }] : []),
      ),
      claim: `${who} ${pod.name} cannot reach ${name}${isDown ? `, which ${STATUSES[status]}` : ''}`,
      ...(isDown && {
        advice: `Bring back ${name} and the pods behind it, or stop depending on it. Restarting ${pod.name} will not help`,
      }),
    };
  },
};
