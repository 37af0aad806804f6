import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultPayloadConverter } from '@temporalio/common';
import { contentFiles } from '../../app/config/content.js';
import { playRecording } from '../../app/replay/whatif/playback.js';
import {
  getActivityResult,
  getEvidenceId,
  type RecordedActivity,
} from '../../app/replay/whatif/recorded-activities.js';
import { createRecordedResponder } from '../../app/replay/whatif/recorded-responder.js';
import { getServiceType, type Recording, readRecording } from '../../app/replay/whatif/recording.js';
import { reevaluateProposal } from '../../app/replay/whatif/reevaluate.js';
import { replaceEvidence } from '../../app/replay/whatif/replace-evidence.js';
import type { SandboxFactory } from '../../app/replay/whatif/sandbox.js';
import { createTurnReasoner } from '../../app/replay/whatif/turn-reasoner.js';
import { loadAgent } from '../../src/config/agent.js';
import { loadPolicy } from '../../src/config/policy.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import type { EvidenceId } from '../../src/domain/ids.js';
import { createOverlayStore } from '../../src/evidence/overlay-store.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { createRulesReasoner } from '../../src/reasoner/rules.js';
import { packageRoot } from '../../src/util/package-root.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import {
  AT,
  buildKilledStatus,
  fact,
  healthy,
  pdStore,
  REFUSED,
  secondsAgo,
  withStore,
} from '../subjects/tikv/states.js';

const HISTORY_FILE = 'worker-killed-while-investigating.json';

/** A complete record of a ticket for a killed store, including the rule-based diagnosis and each query's output. */
export interface KilledStoreRecord {
  /** The workflow history, as JSON text. */
  readonly history: string;
  readonly workflowId: string;
  readonly source: string;
  readonly bodies: ReadonlyMap<string, string>;
}

/**
 * Builds a ticket record from a checked-in Temporal history. Adds the query outputs, which are not checked in, and the
 * diagnosis and policy decision that the current code produces from them.
 */
export async function buildKilledStoreRecord(sandboxes: SandboxFactory): Promise<KilledStoreRecord> {
  const text = readFileSync(join(packageRoot(), 'tests', 'histories', HISTORY_FILE), 'utf8');
  const workflowId = 'ticket/tikv/1';
  const recording = readRecording({ history: text, workflowId, source: HISTORY_FILE });
  const bodies = new Map<string, string>();
  const below = createOverlayStore({});
  const evidence = {
    ...below,
    put: async (body: string | Uint8Array) => {
      const stored = await below.put(body);
      bodies.set(stored.sha256, String(body));
      return stored;
    },
  };
  // A query that got no response has an empty body.
  await evidence.put('');
  const replies = await getActivityResults(recording, { evidence, sandboxes });
  return { history: withResults(text, replies), workflowId, source: 'tikv/1', bodies };
}

/** Returns activity results, keyed by the ID of the event that scheduled each activity. */
async function getActivityResults(
  recording: Recording,
  { evidence, sandboxes }: { readonly evidence: EvidenceStore; readonly sandboxes: SandboxFactory },
) {
  const { facts, scripts, input } = recording;
  const { times } = input;
  const service = getServiceType(input);
  const seen = new Map(facts.flatMap((fact) => buildEvidenceBodies(fact)));
  const ticket = input.filing.id;
  const replaced = await replaceEvidence({
    facts,
    bodies: seen,
    ticket,
    times,
    service,
    evidence,
    secrets: [],
  });
  const files = contentFiles();
  const [{ policy }, agent] = await Promise.all([loadPolicy(files.policyFile), loadAgent(files.agentFile)]);
  const replies = new Map<number, unknown>();
  const answers = createRecordedResponder({
    facts: facts.map((fact) => (fact.name === 'judge' ? { ...fact, outcome: null } : fact)),
    replaced,
    evidence,
    times,
    service,
    thinker: createTurnReasoner({
      canReuse: () => false,
      reasoner: createRulesReasoner(TIKV),
      tries: 1,
      evidence,
      run: 'made',
    }),
    rule: {
      when: 'always',
      reevaluate: (evaluationRequest) =>
        reevaluateProposal(
          { ...evaluationRequest, recorded: null },
          { policy, agent, runs: async () => ({ acts: [], missing: [] }) },
        ),
    },
    note: () => {},
  });
  await playRecording({
    scripts,
    sandboxes,
    turn: 1,
    answer: null,
    onEvent: () => {},
    answers: {
      resolveRecorded: (activityRequest) => answers.resolveRecorded(activityRequest),
      reply: async (activityRequest) => {
        const reply = await answers.reply(activityRequest);
        if (reply.kind === 'missing') throw new Error(`${activityRequest.name}: ${reply.what}`);
        if (reply.divergence) throw new Error(JSON.stringify(reply.divergence));
        const outcome = { ...reply.resolution, of: 0 } as RecordedActivity['outcome'];
        if (activityRequest.recorded && reply.resolution.kind === 'completed')
          replies.set(activityRequest.recorded.of, getActivityResult({ outcome }) ?? null);
        return reply;
      },
    },
  });
  return replies;
}

function withResults(text: string, replies: ReadonlyMap<number, unknown>): string {
  const history = JSON.parse(text);
  for (const event of history.events) {
    const completed = event.activityTaskCompletedEventAttributes;
    const value = completed && replies.get(Number(completed.scheduledEventId));
    if (value === undefined || value === null) continue;
    const { data } = defaultPayloadConverter.toPayload(value);
    completed.result.payloads[0].data = Buffer.from(data ?? []).toString('base64');
  }
  return JSON.stringify(history);
}

/** Builds a cluster state in which tikv-0 is dead, PD has noticed, and everything else is healthy. */
export const buildDeadStoreState = () =>
  withStore(healthy(), 'tikv-0', {
    reach: REFUSED,
    clientPort: fact({ kind: 'refused' as const }),
    witness: buildKilledStatus(),
    pd: pdStore('6', { state: 'Disconnected', lastHeartbeat: secondsAgo(4), leaders: 0 }),
  });

/** Serialises the cluster state with its timestamps shifted as if it had been observed at `at`. */
export function serializeStateAt(state: object, at: number): string {
  const shift = at - Date.parse(AT);
  return JSON.stringify(state).replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) =>
    new Date(Date.parse(time) + shift).toISOString(),
  );
}

function buildEvidenceBodies(activity: RecordedActivity): (readonly [EvidenceId, string])[] {
  const id = getEvidenceId(activity);
  if (id === null) return [];
  if (activity.name === 'lookAtPicture') return [[id, serializeStateAt(buildDeadStoreState(), activity.askedAt)]];
  const { call } = getActivityResult<Evidence>(activity) ?? { call: null };
  if (call?.kind !== 'shell') return call?.kind === 'http' && call.api === 'pd' ? [[id, '{}']] : [];
  const processStatus = buildDeadStoreState().health.stores[0]?.witness;
  const isInspect = call.command.startsWith('labctl inspect');
  const body =
    isInspect && processStatus?.known
      ? JSON.stringify({ name: 'tikv-0', ...processStatus.value })
      : '[INFO] ["tick"]\n';
  return [[id, body]];
}
