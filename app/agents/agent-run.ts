import type { Client } from '@temporalio/client';
import { type InputFile, packInputFiles } from '../../src/agents/input-file.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import { type Instant, instant, type TicketId, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { fingerprint, type Violation } from '../../src/domain/monitor/violation.js';
import { maskSecrets } from '../../src/domain/text/clean.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { MEDIC } from '../../src/util/command-name.js';
import {
  getTaskQueues,
  TASK_PRIORITIES,
  type TicketInput,
  type TicketTimes,
  WORKFLOWS,
} from '../../workflows/contract.js';
import { buildTicketStartOptions } from '../../workflows/ticket-start.js';
import { TASK_QUEUE } from '../instance/start-worker.js';
import { getTicketsUrl } from '../web/links.js';

export interface AgentRunDeps {
  readonly client: Client;
  readonly evidence: EvidenceStore;
  readonly secrets: readonly string[];
  /** Returns the next ticket number that is not in the archive. */
  readonly nextNumber: (subject: string) => Promise<number>;
  /** Returns the timeouts for waiting on people. They are read again for each run. */
  readonly getWaitTimeouts: () => Promise<Omit<TicketTimes, 'proof' | 'stabilityMs'>>;
  /** The origin of Medic's web page, if it serves one. */
  readonly webUrl?: string;
  readonly now: () => number;
}

export interface AgentRunRequest {
  readonly agent: Pick<Agent, 'name' | 'limits'>;
  readonly material: readonly InputFile[];
  readonly title: string;
  /** The user who requested the run, or `null` if no user did. See `AgentRun`. */
  readonly askedBy: string | null;
  readonly unrouted?: string;
}

/** Starts an agent run as its own ticket, such as `ci-health/7`. */
export async function startAgentRun(deps: AgentRunDeps, runRequest: AgentRunRequest): Promise<TicketId> {
  const [given, waits] = await Promise.all([storeMaterial(deps, runRequest), deps.getWaitTimeouts()]);
  const { name } = runRequest.agent;
  for (let number = await deps.nextNumber(name); ; number += 1) {
    const id = ticketId(name, number);
    if (
      await tryStartWorkflow(
        deps.client,
        buildTicketInput(runRequest, { id, given, waits, at: instant(deps.now()), webUrl: deps.webUrl }),
      )
    )
      return id;
  }
}

async function storeMaterial(
  { evidence, secrets, now }: AgentRunDeps,
  { material, title }: AgentRunRequest,
): Promise<Violation['kept']> {
  const stored = await evidence.put(packInputFiles(maskSecrets(material, { known: secrets })));
  return {
    at: instant(now()),
    host: 'given',
    call: null,
    exit: 0,
    durationMs: 0,
    line: toOneLine(title, 200),
    head: '',
    tail: '',
    ...stored,
    redactions: 0,
    tainted: true,
  };
}

interface NewTicketDetails {
  readonly id: TicketId;
  readonly given: Violation['kept'];
  readonly waits: Awaited<ReturnType<AgentRunDeps['getWaitTimeouts']>>;
  readonly at: Instant;
  readonly webUrl?: string;
}

function buildTicketInput(
  { agent, title, askedBy, unrouted }: AgentRunRequest,
  { id, given, waits, at, webUrl }: NewTicketDetails,
): TicketInput {
  const initialViolation = {
    invariant: 'given',
    target: null,
    severity: 'medium',
    message: toOneLine(title, 200),
  } as const;
  const violation = { ...initialViolation, fingerprint: fingerprint(agent.name, 'given', id), since: at, kept: given };
  return {
    filing: { id, subject: agent.name, at, violations: [violation], recurrenceOf: null, flapping: false },
    admission: {
      environment: 'files',
      agent: agent.name,
      limits: agent.limits,
      causes: [],
      ...(webUrl && { temporalUi: { command: MEDIC, ticketsUrl: getTicketsUrl(webUrl), hasNeedsAttribute: false } }),
    },
    times: { ...waits, proof: NO_VERIFICATION, stabilityMs: 0 },
    errand: { askedBy, ...(unrouted !== undefined && { unrouted }) },
  };
}

/** An agent run takes no action, so there is nothing to verify. */
const NO_VERIFICATION = { samples: 0, windowMs: 0, sampleMs: 0, deadlineMs: 0 };

/** Starts the workflow. Returns `false` if a run with this number already exists. */
async function tryStartWorkflow(client: Client, input: TicketInput): Promise<boolean> {
  const { WorkflowExecutionAlreadyStartedError } = await import('@temporalio/client');
  try {
    await client.workflow.start(WORKFLOWS.ticket, {
      workflowId: ticketWorkflowId(input.filing.id),
      taskQueue: getTaskQueues(TASK_QUEUE).main,
      workflowIdReusePolicy: 'REJECT_DUPLICATE',
      args: [input],
      priority: TASK_PRIORITIES.routine,
      ...buildTicketStartOptions(input),
    });
    return true;
  } catch (error) {
    if (error instanceof WorkflowExecutionAlreadyStartedError) return false;
    throw error;
  }
}
