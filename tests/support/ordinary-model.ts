import {
  buildToolCall,
  countResponses,
  getTurnText,
  type ReceivedModelRequest,
  respondWith,
  type ScriptedResponse,
} from './messages-api.js';

/*
 * A scripted model that handles every fault that can be injected into the test cluster. It has an engineer's domain
 * knowledge and reads only the text that it is shown: the latest description of the ticket in its conversation.
 */

interface Cause {
  readonly class: string;
  readonly target: string;
}

interface Diagnosis {
  readonly cause: Cause;
  /** IDs of answered queries that support the cause. If empty, the model must query first. */
  readonly shown: readonly string[];
  readonly others: readonly Cause[];
  /** Pairs of action and target. If empty, an operator must do the repair. */
  readonly steps: readonly (readonly [string, string])[];
}

/**
 * A scripted model that makes no mistakes. It runs queries when evidence is missing, waits when the diagnosis needs
 * more time, and then decides.
 */
export function carefulModel(modelRequest: ReceivedModelRequest): ScriptedResponse {
  const inputText = getTurnText(modelRequest);
  if (/^VIOLATED NOW\n- nothing$/m.test(inputText)) return concludeRecovered(inputText);
  const found = diagnose(inputText);
  if (!found) return waitOrRequery(modelRequest, 'nothing explains it yet');
  if (found.shown.length === 0) return inspectNode(found.cause.target);
  if (found.cause.class === 'process-frozen' && !hasWaited(modelRequest))
    return waitOrRequery(modelRequest, 'a debugger or a snapshot lets it go on by itself');
  return respondWith(
    buildHypothesesCall(found),
    found.steps.length > 0 ? buildProposalCall(found) : buildEscalationCall(found),
  );
}

/**
 * Like `carefulModel`, but first makes these typical mistakes in turn:
 * - text without a tool call
 * - malformed arguments
 * - a favourite hypothesis without evidence, and a repeated query
 * - two steps at once
 * - a proposal without evidence
 */
export function ordinaryModel(modelRequest: ReceivedModelRequest): ScriptedResponse {
  const found = diagnose(getTurnText(modelRequest));
  if (!found) return carefulModel(modelRequest);
  const { target } = found.cause;
  const favourite = { cause: { class: 'link-loss', target }, claim: 'it is cut off', status: 'open', confidence: 0.8 };
  const groundless = buildToolCall('propose', {
    ...buildPlan(found),
    evidence: ['e99'],
    test: { evidence: 'e99', wouldHaveRefuted: 'nothing' },
    steps: [{ kind: 'action', action: 'start-store', target }],
  });
  const mistakes: readonly ScriptedResponse[] = [
    respondWith({ type: 'text', text: `It looks as if ${target} were cut off. I would look at its process first.` }),
    respondWith(buildToolCall('look', { why: 'its process', calls: `labctl inspect ${target}` })),
    respondWith(
      buildToolCall('update_hypotheses', {
        updates: [{ ...favourite, for: [], against: [], because: 'it often is the network' }],
      }),
      buildInspectionCall(target),
    ),
    respondWith(groundless, buildToolCall('escalate', { why: 'or somebody else should look' })),
    respondWith(groundless),
  ];
  return mistakes[countResponses(modelRequest)] ?? carefulModel(modelRequest);
}

function diagnose(inputText: string): Diagnosis | null {
  const ended = findNodesInState(inputText, /exited with code \d+, no stop was requested/);
  const members = ended.filter((name) => name.startsWith('pd'));
  const again = ended.find((name) => new RegExp(`^- #\\d+ .*\\b${name}\\b.*, ran`, 'm').test(inputText));
  const [store] = ended.filter((name) => name.startsWith('tikv'));
  const [frozen] = findNodesInState(inputText, /paused/);
  const [removed] = [...inputText.matchAll(/^- (tikv-\d): PD reports Offline/gm)].map(([, name = '']) => name);
  if (members.length > 1 || (again && members.length > 0 && /no quorum/.test(inputText)))
    return buildDiagnosis('pd-quorum-lost', 'pd', {
      shown: members.flatMap((name) => findEvidenceIds(inputText, name)),
      steps: again ? [] : members.map((name) => ['start-pd-member', name] as const),
      others: members.map((name) => ({ class: 'process-frozen', target: name })),
    });
  if (again) return buildDiagnosis('crash-loop', again, { shown: findEvidenceIds(inputText, again), steps: [] });
  const [member] = members;
  if (member)
    return buildDiagnosis('pd-member-dead', member, {
      shown: findEvidenceIds(inputText, member),
      steps: [['start-pd-member', member]],
    });
  if (store)
    return buildDiagnosis('process-dead', store, {
      shown: findEvidenceIds(inputText, store),
      steps: [['start-store', store]],
    });
  if (frozen)
    return buildDiagnosis('process-frozen', frozen, {
      shown: findEvidenceIds(inputText, frozen),
      steps: [['resume-process', frozen]],
    });
  if (removed)
    return buildDiagnosis('store-offline', removed, {
      shown: findEvidenceIds(inputText, removed),
      steps: [['cancel-removal', removed]],
    });
  return diagnoseSchedulerConfig(inputText);
}

interface DiagnosisDetails extends Pick<Diagnosis, 'shown' | 'steps'> {
  readonly others?: readonly Cause[];
}

const buildDiagnosis = (name: string, target: string, { others, ...rest }: DiagnosisDetails): Diagnosis => ({
  cause: { class: name, target },
  others:
    others ??
    ['process-dead', 'process-frozen', 'link-loss', 'pd-stale']
      .filter((other) => other !== name)
      .map((other) => ({ class: other, target })),
  ...rest,
});

/** Lists the nodes whose process matches `state`, according to the cluster state and the latest host queries. */
function findNodesInState(inputText: string, state: RegExp): string[] {
  const statusMatches = [
    ...inputText.matchAll(/^- ((?:tikv|pd)-\d): .*host: (.*)$/gm),
    ...inputText.matchAll(/-> <untrusted>((?:tikv|pd)-\d) (.*)<\/untrusted>$/gm),
    ...[...inputText.matchAll(/-> <untrusted>\d+ nodes, (.*)<\/untrusted>$/gm)].flatMap(([, nodes = '']) => [
      ...nodes.matchAll(/((?:tikv|pd)-\d) ([^;]*)/g),
    ]),
  ];
  const last = new Map(statusMatches.map(([, name = '', how = '']) => [name, how]));
  return [...last].flatMap(([name, how]) => (state.test(how) ? [name] : []));
}

/** Returns the IDs of answered queries that mention one of `names`, newest first. */
function findEvidenceIds(inputText: string, ...names: readonly string[]): string[] {
  return [...inputText.matchAll(/^- (e\d+) \S+ (.*) -> <untrusted>(.*)<\/untrusted>$/gm)]
    .filter(([, , , said = '']) => !/refused|no answer|no response|no connection|could not/.test(said))
    .filter(([, , ask = '', said = '']) => names.some((name) => `${ask} ${said}`.includes(name)))
    .map(([, id = '']) => id)
    .reverse();
}

/** Diagnoses a PD scheduling problem from the non-default PD settings that are listed in the model's input. */
function diagnoseSchedulerConfig(inputText: string): Diagnosis | null {
  const [, settingsText] = /non-default PD settings: (.*)$/m.exec(/^- notes: .*$/m.exec(inputText)?.[0] ?? '') ?? [];
  if (!settingsText) return null;
  const orders = settingsText.split(', ').map(getRestoreStep);
  const shown = findEvidenceIds(inputText, '/schedulers', '/config/schedule', 'labctl ps', '/stores');
  const name = orders.some(([action]) => action === 'remove-scheduler') ? 'foreign-scheduler' : 'scheduling-stopped';
  return buildDiagnosis(name, 'cluster', { shown, steps: orders });
}

function getRestoreStep(order: string): readonly [string, string] {
  const [, limit, store] = /^the (add|remove)-peer limit of (\S+) is/.exec(order) ?? [];
  if (limit && store) return [`restore-${limit}-peer-limit`, store];
  const [, weightless] = /^the leader weight of (\S+) is 0/.exec(order) ?? [];
  if (weightless) return ['restore-leader-weight', weightless];
  const [, zero] = /^(\S+-limit) is 0/.exec(order) ?? [];
  if (zero) return ['restore-limit', zero];
  const [, paused] = /^(\S+) is paused/.exec(order) ?? [];
  return paused ? ['resume-scheduler', paused] : ['remove-scheduler', order];
}

const buildHypothesesCall = ({ cause, shown, others }: Diagnosis) => {
  const buildHypothesisUpdate = (one: Cause, part: object) => ({ cause: one, claim: one.class, ...part });
  return buildToolCall('update_hypotheses', {
    updates: [
      buildHypothesisUpdate(cause, {
        status: 'supported',
        confidence: 0.95,
        for: shown,
        against: [],
        because: 'the answers say so',
      }),
      ...others.map((other) =>
        buildHypothesisUpdate(other, {
          status: 'refuted',
          confidence: 0.03,
          for: [],
          against: shown,
          because: 'the same answers show otherwise',
        }),
      ),
    ],
  });
};

const buildPlan = ({ cause, shown, others, steps }: Diagnosis) => ({
  title: steps.map((step) => step.join(' ')).join(', ') || `repair ${cause.target}`,
  cause,
  evidence: shown,
  test: { evidence: shown[0], wouldHaveRefuted: 'a process that runs, or an order that PD does not have' },
  alternative: { cause: others[0], why: 'the same symptom; the answers show otherwise' },
  effect: 'it is as it was before',
  risk: 'none: it takes nothing away that was there before',
});

const buildProposalCall = (found: Diagnosis) =>
  buildToolCall('propose', {
    ...buildPlan(found),
    steps: found.steps.map(([action, target]) => ({ kind: 'action', action, target })),
  });

const buildEscalationCall = ({ cause, shown }: Diagnosis) =>
  buildToolCall('escalate', {
    why: `${cause.target} ended again after it was started (${shown.join(' ')}): ${cause.class}`,
  });

const buildInspectionCall = (node: string) =>
  buildToolCall('look', {
    why: 'what the host says of its process, and what PD says',
    calls: [
      ...(/-\d$/.test(node) ? [{ kind: 'shell', host: 'lab', command: `labctl inspect ${node}` }] : []),
      { kind: 'shell', host: 'lab', command: 'labctl ps --json' },
      { kind: 'http', api: 'pd', node: null, path: '/pd/api/v1/stores' },
      { kind: 'http', api: 'pd', node: null, path: '/pd/api/v1/schedulers' },
    ],
  });

const inspectNode = (node: string): ScriptedResponse => respondWith(buildInspectionCall(node));

const hasWaited = ({ messages }: ReceivedModelRequest): boolean => JSON.stringify(messages).includes('"name":"wait"');

/** Makes the scripted model call the wait tool, or repeat its queries if the request does not offer that tool. */
function waitOrRequery({ tools }: ReceivedModelRequest, why: string): ScriptedResponse {
  return tools.some(({ name }) => name === 'wait')
    ? respondWith(buildToolCall('wait', { why, seconds: 12 }))
    : inspectNode('cluster');
}

function concludeRecovered(inputText: string): ScriptedResponse {
  const [, state = 'e1'] = /^CLUSTER STATE (e\d+)/m.exec(inputText) ?? [];
  const why = 'nothing is violated any more, and nothing was done';
  return respondWith(
    buildToolCall('conclude', { conclusion: 'transient', why, evidence: [state], expectation: null, of: null }),
  );
}

/** Estimate for English and JSON. Used only to compare request sizes, never for billing. */
const CHARACTERS_PER_TOKEN = 4;

export const estimateTokens = ({ system, tools, messages }: ReceivedModelRequest): number =>
  Math.round(JSON.stringify({ system, tools, messages }).length / CHARACTERS_PER_TOKEN);
