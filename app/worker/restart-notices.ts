import { instant } from '../../src/domain/ids.js';
import {
  describeRestartWarnings,
  getChangeKey,
  RESTART_ADVICE,
  type RestartWarning,
} from '../../src/domain/lasting/restart-warning.js';
import { ALERT_PREFIX, fingerprint, type Violation } from '../../src/domain/monitor/violation.js';
import type { FileRepairs } from '../../src/subject/type.js';
import type { DispatcherPort } from '../../workflows/contract.js';
import type { Outbox } from '../client/outbox.js';

export interface WarningUpdate {
  readonly subject: string;
  readonly warnings: readonly RestartWarning[];
  readonly before: readonly RestartWarning[];
}

/** Notifies once for each faulty change, however many nodes it reaches, and once when the last warning clears. */
export async function announceWarnings(
  { subject, warnings, before }: WarningUpdate,
  { outbox, now }: { readonly outbox: Outbox; readonly now: () => number },
): Promise<void> {
  const known = before.map(getChangeKey);
  // The validator runs again after any change on the host, and may only repeat itself.
  const isKnown = (warning: RestartWarning) =>
    known.includes(getChangeKey(warning)) ||
    before.some(({ node, line }) => node === warning.node && line === warning.line);
  const fresh = describeRestartWarnings(warnings.filter((warning) => !isKnown(warning)));
  const [about, at] = [`restart-${subject}`, instant(now())];
  const notice = { event: `${about}-${at}`, kind: 'warning', about, at, ticket: null, severity: 'high' } as const;
  if (fresh.length > 0)
    await outbox.enqueue({
      ...notice,
      text: [...fresh.map((line) => `${subject}: ${line}`), RESTART_ADVICE].join('\n\n'),
    });
  else if (warnings.length === 0 && before.length > 0)
    await outbox.enqueue({ ...notice, over: true, text: `resolved: the startup files of ${subject} are valid again` });
}

/**
 * A reverted change that returns under a running process fails no check, so it is reported like an alert. That reopens
 * its ticket, and keeps the ticket open until the file is valid.
 */
export async function reportReturnedChanges(
  { subject, warnings, before }: WarningUpdate,
  {
    repairs,
    dispatcher,
    now,
  }: {
    readonly repairs?: FileRepairs;
    readonly dispatcher: Pick<DispatcherPort, 'report'>;
    readonly now: () => number;
  },
): Promise<void> {
  const [invariant, at] = [`${ALERT_PREFIX}change-returned`, instant(now())];
  const identify = ({ node }: RestartWarning) => ({ target: node, fingerprint: fingerprint(subject, invariant, node) });
  const listOthers = (some: readonly RestartWarning[], others: readonly RestartWarning[]) =>
    some.filter(({ node }) => !others.some((other) => other.node === node));
  const active: Violation[] = [];
  for (const warning of listOthers(warnings, before))
    if (await repairs?.findReturned([identify(warning)]))
      active.push({
        ...identify(warning),
        invariant,
        severity: 'high',
        since: at,
        message: `${warning.label ?? warning.node} would not survive a restart: ${warning.line}`,
      });
  const cleared = listOthers(before, warnings).map((warning) => identify(warning).fingerprint);
  if (active.length + cleared.length > 0)
    await dispatcher.report({ subject, watch: invariant, seq: 0, at, active, cleared, suspect: [], judged: [] });
}
