import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { startReceiver } from '../support/receiver.js';
import { until } from '../support/until.js';
import { createWorkDir, type JsonOutput, runJson, spawnMedic } from './cli.js';

export interface InstanceObservation {
  /** The output of each command, by command name. */
  readonly outputs: Record<string, JsonOutput>;
  /** The handlers that running workflows have registered, such as `ticket update decide`. */
  readonly handlers: string[];
  /**
   * The names of the facts on which a pending approval is based. They look like prose, but they are compared and
   * signed, so they must not change.
   */
  readonly approvalFacts: string[];
}

interface PendingProposal {
  readonly ticket: string;
  readonly basis: readonly { readonly fact: string; readonly compare: string }[];
}

const ENV = { HOOK_SECRET: 'not-a-real-secret-0123456789' };
const WAIT = { deadlineMs: 90_000, everyMs: 200 };

/**
 * Starts `medic up`, kills a simulated store, and runs the commands that need a live instance or a pending approval.
 *
 * On a busy machine, PD may not respond in time. The proposal then says that the cluster state is unreliable, and has
 * no facts about the regions. That would not match the output recorded from the released version, so the scenario is
 * retried once.
 */
export async function observeRunningInstance(): Promise<InstanceObservation> {
  const first = await observeOnce();
  const wasStateUnreliable = JSON.stringify(first.outputs.show).includes('it cannot be relied on');
  return wasStateUnreliable ? observeOnce() : first;
}

async function observeOnce(): Promise<InstanceObservation> {
  const workDir = createWorkDir();
  const webhook = await startReceiver();
  const notify = [{ name: 'hook', type: 'webhook', url: webhook.url, secret: { env: 'HOOK_SECRET' } }];
  writeFileSync(join(workDir, 'medic.yaml'), JSON.stringify({ version: 1, autonomy: { tikv: 'ask' }, notify }));
  const up = spawnMedic(workDir, ['up', '--profile', 'fast', '--reasoner', 'rules'], ENV);
  try {
    const address = await until('medic up to start', () => readTemporalAddress(workDir), WAIT);
    const connection = await Connection.connect({ address });
    return await runScenario(new Client({ connection }), workDir).finally(() => connection.close());
  } finally {
    up.kill('SIGINT');
    await Promise.all([up, webhook.close()]);
    rmSync(workDir, { recursive: true, force: true });
  }
}

function readTemporalAddress(workDir: string): string | undefined {
  const file = join(workDir, 'home/instance.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { address: string }).address : undefined;
}

async function runScenario(client: Client, workDir: string): Promise<InstanceObservation> {
  const outputs: Record<string, JsonOutput> = {};
  const record = async (name: string, ...args: string[]) => {
    outputs[name] = await runJson(workDir, [name, ...args].join(' '), ENV);
  };
  await record('lab status');
  await record('chaos inject', 'node_kill', '--target', 'tikv-2');
  const injected = outputs['chaos inject'] as { document: { value: { injection: { id: string } } } };
  const injection = injected.document.value.injection.id;
  await Promise.all([record('chaos confirm', injection), record('chaos truth', injection), record('notify test')]);
  const { ticket, basis } = await until('a proposal to wait for approval', () => findPendingProposal(client), WAIT);
  await Promise.all([record('status'), record('tickets'), record('show', ticket), record('budget')]);
  await record('ask', 'health', '--reasoner', 'rules');
  const handlers = await listHandlers(client, { ticket: `ticket/${ticket}`, desk: 'desk/tikv' });
  await spawnMedic(workDir, ['maintenance', '--all', '--for', '1h', '--reason', 'upgrade'], ENV);
  await Promise.all([record('maintenance list'), record('chaos heal', injection)]);
  return { outputs, handlers, approvalFacts: basis.map(({ fact, compare }) => `${fact} (${compare})`) };
}

/**
 * Finds the pending proposal for the killed store. It searches by cause, because on a busy machine another ticket may
 * open first.
 */
async function findPendingProposal(client: Client): Promise<PendingProposal | undefined> {
  type Status = { ticket: string; pending: Omit<PendingProposal, 'ticket'> | null };
  const query = 'MedicPhase = "awaiting-approval" AND MedicCause = "process-dead/tikv-2"';
  for await (const { workflowId } of client.workflow.list({ query })) {
    const { ticket, pending } = await client.workflow.getHandle(workflowId).query<Status>('status');
    if (pending) return { ticket, basis: pending.basis };
  }
  return undefined;
}

async function listHandlers(client: Client, workflowIds: Record<string, string>): Promise<string[]> {
  type Metadata = { definition: Record<string, { name: string }[]> };
  const handlers: string[] = [];
  for (const [type, id] of Object.entries(workflowIds)) {
    const { definition } = await client.workflow.getHandle(id).query<Metadata>('__temporal_workflow_metadata');
    for (const kind of ['signal', 'update', 'query'])
      handlers.push(...(definition[`${kind}Definitions`] ?? []).map(({ name }) => `${type} ${kind} ${name}`));
  }
  // Names with two leading underscores are built into the Temporal SDK.
  return handlers.filter((handler) => !handler.includes(' __')).sort();
}
