import { randomUUID } from 'node:crypto';
import type { Client } from '@temporalio/client';
import type { Alert } from '../../src/domain/dispatch/alert.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import type { RelayedWebhook, WebhookActivities } from '../../workflows/activity-contract.js';
import { TASK_PRIORITIES, WORKFLOWS } from '../../workflows/contract.js';
import type { IntakeMessage } from '../intake/intake-message.js';
import type { Owners } from './owners/owners.js';

/** Its secrets have been masked. */
export type Webhook = { readonly alerts: readonly Alert[] } | { readonly message: IntakeMessage };

export interface WebhookRelayOptions {
  readonly client: Client;
  readonly taskQueue: string;
  readonly owners: Pick<Owners, 'getQueues'>;
  readonly duty: string;
  readonly evidence: EvidenceStore;
}

/** Long enough for a lost worker to be replaced. After that, the sender is told to try again. */
const RELAY_TIMEOUT_MS = 45_000;

/** Lets every worker accept webhooks while only one handles them, so that no two rewrite the firing alerts at once. */
export class WebhookRelay {
  /** Set once this worker's intake is open. */
  receive: ((webhook: Webhook) => Promise<object>) | undefined;

  constructor(private readonly options: WebhookRelayOptions) {}

  /** A webhook can be larger than Temporal allows, so it travels through the shared store. */
  async send(webhook: Webhook): Promise<object> {
    const { client, taskQueue, owners, duty, evidence } = this.options;
    const relayed: RelayedWebhook = { subject: duty, sha256: (await evidence.put(JSON.stringify(webhook))).sha256 };
    return client.workflow.execute(WORKFLOWS.relay, {
      workflowId: `relay/${randomUUID()}`,
      taskQueue,
      args: [relayed, owners.getQueues(duty).main],
      workflowExecutionTimeout: RELAY_TIMEOUT_MS,
      priority: TASK_PRIORITIES.dispatcher,
      staticSummary: 'a webhook on its way to the worker that handles alerts',
    });
  }

  readonly activities: WebhookActivities = {
    receiveWebhook: async ({ sha256 }) => {
      if (!this.receive) throw new Error('this worker has no `intake`');
      return this.receive(JSON.parse(await this.options.evidence.get(sha256)));
    },
  };
}
