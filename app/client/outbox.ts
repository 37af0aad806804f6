import { type Client, WorkflowExecutionAlreadyStartedError } from '@temporalio/client';
import type { NotifyTarget } from '../../src/config/notify.js';
import {
  formatNotificationTitle,
  getSuggestedCommand,
  type Notification,
} from '../../src/domain/ticket/notification.js';
import type { Delivery } from '../../src/notify/post.js';
import type { NoticeInput } from '../../workflows/activity-contract.js';
import { getNoticeId, TASK_PRIORITIES, WORKFLOWS } from '../../workflows/contract.js';
import { getPageUrl } from '../web/links.js';

export interface OutboxOptions {
  readonly client: Client;
  readonly taskQueue: string;
  readonly targets: () => Promise<readonly NotifyTarget[]>;
  /** Origin of the web page that notifications link to. If omitted, they have no link. */
  readonly webUrl?: string;
  /** Makes one attempt to deliver a notification without Temporal. */
  readonly deliver?: (notification: Notification, target: NotifyTarget) => Promise<Delivery>;
}

type Notice = Omit<Notification, 'title' | 'next'> & {
  readonly to?: readonly string[];
  /** Set if people have had this notice, and only the incidents of further alerts lack it. */
  readonly isNoteOnly?: true;
};

export function isListening({ name, type, on }: NotifyTarget, { kind, to, findings, isNoteOnly }: Notice): boolean {
  if (type === 'pagerduty-notes' ? !findings : isNoteOnly) return false;
  if (to) return to.includes(name);
  // A webhook may lead to a pager, so it does not get the findings that take the place of a handover.
  const takesFindings = type !== 'webhook' && type !== 'pagerduty' && on.includes('escalated');
  return on.includes(kind) || (kind === 'filed' && findings !== undefined && takesFindings);
}

/** Queues notifications. Each target is notified by its own workflow, which outlives this process. */
export interface Outbox {
  /**
   * Queues a notification, and returns once Temporal has accepted it. Queuing the same event again has no effect. If
   * `to` is given, the notification goes to those targets regardless of their subscriptions. Otherwise it goes to all
   * targets that subscribe to this kind of notification.
   */
  enqueue(notice: Notice): Promise<void>;
  /** Bypasses Temporal. Each target gets one attempt, and this throws if they all fail. */
  sendDirectly(notice: Notice): Promise<void>;
}

export function createOutbox({ client, taskQueue, targets, webUrl, deliver }: OutboxOptions): Outbox {
  async function start(input: NoticeInput): Promise<void> {
    const { notification, target } = input;
    try {
      await client.workflow.start(WORKFLOWS.notice, {
        workflowId: getNoticeId(notification, target),
        workflowIdReusePolicy: 'REJECT_DUPLICATE',
        taskQueue,
        args: [input],
        ...(notification.kind === 'trouble' && { priority: TASK_PRIORITIES.trouble }),
        staticSummary: `notify ${target}: ${notification.title}`,
      });
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
    }
  }

  async function address(notice: Notice) {
    const { to: _to, isNoteOnly: _isNoteOnly, ...content } = notice;
    const notification = {
      ...content,
      title: formatNotificationTitle(content),
      next: getSuggestedCommand(content),
      ...(webUrl && { url: getPageUrl(webUrl, content.ticket) }),
    };
    const listening = (await targets()).filter((target) => isListening(target, notice));
    return { notification, listening };
  }

  return {
    async enqueue(notice) {
      const { notification, listening } = await address(notice);
      await Promise.all(listening.map(({ name }) => start({ notification, target: name })));
    },
    async sendDirectly(notice) {
      const { notification, listening } = await address(notice);
      const send = async (target: NotifyTarget) => {
        const delivery = await deliver?.(notification, target);
        if (delivery?.outcome !== 'delivered') throw new Error(`${target.name}: ${delivery?.why}`);
      };
      if (listening.length > 0) await Promise.any(listening.map(send));
    },
  };
}
