import { type AskedOfModel, calls, lastWords, type Said, says } from './messages-api.js';

/*
 * A scripted model that handles every lab fault. It has an engineer's domain knowledge and reads only the text that it
 * is shown: the latest reasoner input in its conversation.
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
 * A model that makes no mistakes. It queries when evidence is missing, waits when only time will tell, and then
 * decides.
 */
export function carefulModel(asked: AskedOfModel): Said {
  const words = digestIn(asked);
  if (/^VIOLATED NOW\n- nothing$/m.test(words)) return concluded(words);
  const found = diagnose(words);
  if (!found) return patience(asked, 'nothing explains it yet');
  if (found.shown.length === 0) return looks(found.cause.target);
  if (found.cause.class === 'process-frozen' && !hasWaited(asked))
    return patience(asked, 'a debugger or a snapshot lets it go on by itself');
  return says(beliefs(found), found.steps.length > 0 ? proposal(found) : handOver(found));
}

/**
 * Like `carefulModel`, but first makes these typical mistakes in turn:
 * - text without a tool call
 * - malformed arguments
 * - a favourite hypothesis without evidence, and a repeated query
 * - two steps at once
 * - a proposal without evidence
 */
export function ordinaryModel(asked: AskedOfModel): Said {
  const found = diagnose(digestIn(asked));
  if (!found) return carefulModel(asked);
  const { target } = found.cause;
  const favourite = { cause: { class: 'link-loss', target }, claim: 'it is cut off', status: 'open', confidence: 0.8 };
  const groundless = calls('propose', {
    ...planOf(found),
    evidence: ['e99'],
    test: { evidence: 'e99', wouldHaveRefuted: 'nothing' },
    steps: [{ kind: 'action', action: 'start-store', target }],
  });
  const mistakes: readonly Said[] = [
    says({ type: 'text', text: `It looks as if ${target} were cut off. I would look at its process first.` }),
    says(calls('look', { why: 'its process', calls: `labctl inspect ${target}` })),
    says(
      calls('update_hypotheses', {
        updates: [{ ...favourite, for: [], against: [], because: 'it often is the network' }],
      }),
      inspection(target),
    ),
    says(groundless, calls('escalate', { why: 'or somebody else should look' })),
    says(groundless),
  ];
  return mistakes[saidSoFar(asked)] ?? carefulModel(asked);
}

const saidSoFar = ({ messages }: AskedOfModel): number => messages.filter(({ role }) => role === 'assistant').length;

/** Returns the latest message that opens a turn. Later messages are tool results. */
function digestIn(asked: AskedOfModel): string {
  const openings = asked.messages.map((_, i) => lastWords({ ...asked, messages: asked.messages.slice(0, i + 1) }));
  return openings.findLast((words) => /^TURN \d+ of ticket/m.test(words)) ?? '';
}

function diagnose(words: string): Diagnosis | null {
  const ended = nodesThat(words, /exited \d+, died/);
  const members = ended.filter((name) => name.startsWith('pd'));
  const again = ended.find((name) => new RegExp(`^- #\\d+ .*\\b${name}\\b.*, ran`, 'm').test(words));
  const [store] = ended.filter((name) => name.startsWith('tikv'));
  const [frozen] = nodesThat(words, /paused/);
  const [removed] = [...words.matchAll(/^- (tikv-\d): PD reports Offline/gm)].map(([, name = '']) => name);
  if (members.length > 1 || (again && members.length > 0 && /no quorum/.test(words)))
    return about('pd-quorum-lost', 'pd', {
      shown: members.flatMap((name) => answered(words, name)),
      steps: again ? [] : members.map((name) => ['start-pd-member', name] as const),
      others: members.map((name) => ({ class: 'process-frozen', target: name })),
    });
  if (again) return about('crash-loop', again, { shown: answered(words, again), steps: [] });
  const [member] = members;
  if (member)
    return about('pd-member-dead', member, { shown: answered(words, member), steps: [['start-pd-member', member]] });
  if (store) return about('process-dead', store, { shown: answered(words, store), steps: [['start-store', store]] });
  if (frozen)
    return about('process-frozen', frozen, { shown: answered(words, frozen), steps: [['resume-process', frozen]] });
  if (removed)
    return about('store-offline', removed, { shown: answered(words, removed), steps: [['cancel-removal', removed]] });
  return ordersIn(words);
}

interface Rest extends Pick<Diagnosis, 'shown' | 'steps'> {
  readonly others?: readonly Cause[];
}

const about = (name: string, target: string, { others, ...rest }: Rest): Diagnosis => ({
  cause: { class: name, target },
  others:
    others ??
    ['process-dead', 'process-frozen', 'link-loss', 'pd-stale']
      .filter((other) => other !== name)
      .map((other) => ({ class: other, target })),
  ...rest,
});

/** Lists the nodes whose process matches `state`, according to the cluster state and the latest host queries. */
function nodesThat(words: string, state: RegExp): string[] {
  const told = [
    ...words.matchAll(/^- ((?:tikv|pd)-\d): .*host: (.*)$/gm),
    ...words.matchAll(/-> <untrusted>((?:tikv|pd)-\d) (.*)<\/untrusted>$/gm),
    ...[...words.matchAll(/-> <untrusted>\d+ nodes, (.*)<\/untrusted>$/gm)].flatMap(([, nodes = '']) => [
      ...nodes.matchAll(/((?:tikv|pd)-\d) ([^;]*)/g),
    ]),
  ];
  const last = new Map(told.map(([, name = '', how = '']) => [name, how]));
  return [...last].flatMap(([name, how]) => (state.test(how) ? [name] : []));
}

/** Returns the IDs of answered queries that mention one of `names`, newest first. */
function answered(words: string, ...names: readonly string[]): string[] {
  return [...words.matchAll(/^- (e\d+) \S+ (.*) -> <untrusted>(.*)<\/untrusted>$/gm)]
    .filter(([, , , said = '']) => !/refused|no answer|no response|no connection|could not/.test(said))
    .filter(([, , ask = '', said = '']) => names.some((name) => `${ask} ${said}`.includes(name)))
    .map(([, id = '']) => id)
    .reverse();
}

/** Diagnoses scheduler configuration changes from the signals in the cluster state. */
function ordersIn(words: string): Diagnosis | null {
  const [, told] = /non-default PD settings: (.*)$/m.exec(/^- notes: .*$/m.exec(words)?.[0] ?? '') ?? [];
  if (!told) return null;
  const orders = told.split(', ').map(stepFor);
  const shown = answered(words, '/schedulers', '/config/schedule', 'labctl ps', '/stores');
  const name = orders.some(([action]) => action === 'remove-scheduler') ? 'foreign-scheduler' : 'scheduling-stopped';
  return about(name, 'cluster', { shown, steps: orders });
}

function stepFor(order: string): readonly [string, string] {
  const [, limit, store] = /^the (add|remove)-peer limit of (\S+) is/.exec(order) ?? [];
  if (limit && store) return [`restore-${limit}-peer-limit`, store];
  const [, weightless] = /^the leader weight of (\S+) is 0/.exec(order) ?? [];
  if (weightless) return ['restore-leader-weight', weightless];
  const [, zero] = /^(\S+-limit) is 0/.exec(order) ?? [];
  if (zero) return ['restore-limit', zero];
  const [, paused] = /^(\S+) is paused/.exec(order) ?? [];
  return paused ? ['resume-scheduler', paused] : ['remove-scheduler', order];
}

const beliefs = ({ cause, shown, others }: Diagnosis) => {
  const judged = (one: Cause, part: object) => ({ cause: one, claim: one.class, ...part });
  return calls('update_hypotheses', {
    updates: [
      judged(cause, {
        status: 'supported',
        confidence: 0.95,
        for: shown,
        against: [],
        because: 'the answers say so',
      }),
      ...others.map((other) =>
        judged(other, {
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

const planOf = ({ cause, shown, others, steps }: Diagnosis) => ({
  title: steps.map((step) => step.join(' ')).join(', ') || `repair ${cause.target}`,
  cause,
  evidence: shown,
  test: { evidence: shown[0], wouldHaveRefuted: 'a process that runs, or an order that PD does not have' },
  alternative: { cause: others[0], why: 'the same symptom; the answers show otherwise' },
  effect: 'it is as it was before',
  risk: 'none: it takes nothing away that was there before',
});

const proposal = (found: Diagnosis) =>
  calls('propose', {
    ...planOf(found),
    steps: found.steps.map(([action, target]) => ({ kind: 'action', action, target })),
  });

const handOver = ({ cause, shown }: Diagnosis) =>
  calls('escalate', { why: `${cause.target} ended again after it was started (${shown.join(' ')}): ${cause.class}` });

const inspection = (node: string) =>
  calls('look', {
    why: 'what the host says of its process, and what PD says',
    calls: [
      ...(/-\d$/.test(node) ? [{ kind: 'shell', host: 'lab', command: `labctl inspect ${node}` }] : []),
      { kind: 'shell', host: 'lab', command: 'labctl ps --json' },
      { kind: 'http', api: 'pd', node: null, path: '/pd/api/v1/stores' },
      { kind: 'http', api: 'pd', node: null, path: '/pd/api/v1/schedulers' },
    ],
  });

const looks = (node: string): Said => says(inspection(node));

const hasWaited = ({ messages }: AskedOfModel): boolean => JSON.stringify(messages).includes('"name":"wait"');

/** Waits, or repeats its queries if it has no wait tool. */
function patience({ tools }: AskedOfModel, why: string): Said {
  return tools.some(({ name }) => name === 'wait') ? says(calls('wait', { why, seconds: 12 })) : looks('cluster');
}

function concluded(words: string): Said {
  const [, state = 'e1'] = /^CLUSTER STATE (e\d+)/m.exec(words) ?? [];
  const why = 'nothing is violated any more, and nothing was done';
  return says(calls('conclude', { conclusion: 'transient', why, evidence: [state], expectation: null, of: null }));
}

/** Estimate for English and JSON. Used only to compare request sizes, never for billing. */
const CHARACTERS_PER_TOKEN = 4;

export const tokensOf = ({ system, tools, messages }: AskedOfModel): number =>
  Math.round(JSON.stringify({ system, tools, messages }).length / CHARACTERS_PER_TOKEN);
