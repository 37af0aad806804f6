import type { SubjectContext } from '../../activities/subject-context.js';
import type { Agent } from '../../src/domain/agents/agent.js';
import type { Host } from '../../src/host/host.js';
import type { Autonomy } from '../../src/policy/policy-file.js';
import type { NodeDescription } from '../../src/subject/members.js';
import { buildAuthority, createPersonWithKey } from '../src/policy/people.js';
import { definePlugin } from '../support/diagnosis.js';
import { EMPTY_SELF_SCOPE } from '../support/empty-self-scope.js';

const SERVICES = ['tikv', 'links', 'cache'];
const YES = { verdict: 'yes', reason: 'it does' } as const;

export const [TOM, LEA, CAT] = [
  createPersonWithKey('tom', 'tikv'),
  createPersonWithKey('lea', 'links'),
  createPersonWithKey('cat', 'cache'),
];

/**
 * Three services, each with its own approver. `NAME-1` runs in the unit `NAME` on the shared host web-1, and `NAME-2`
 * runs elsewhere. One of the two must stay up. Every service pre-approves its actions.
 */
export function createSharedHost(host: Host) {
  const down = new Set<string>();
  const autonomy: Record<string, Autonomy> = {};
  const actions = ['bounce', 'bounce-cache'];
  const roles = Object.fromEntries(SERVICES.map((name) => [name, { approve: ['reversible'], subjects: [name] }]));
  const preApproved = actions.map((action) => ({ action, agent: 'triage', max: { times: 9, withinMs: 1_000 } }));
  const deps = {
    subjectContexts: new Map(SERVICES.map((name) => [name, buildService(name, host, down)])),
    dispatcher: { countRecentRuns: async () => 0 },
    policy: async () => ({ version: 1, environment: 'prod', autonomy: 'playbooks', preApproved }) as const,
    agent: async () => ({ name: 'triage', actions }) as unknown as Agent,
    authority: async () => buildAuthority([TOM, LEA, CAT], { roles, autonomy }),
    self: EMPTY_SELF_SCOPE,
    now: () => Date.now(),
    secrets: [],
    journalDir: '/journal',
    onPolicyDecision: () => {},
  };
  const configure = (name: string, part: Partial<SubjectContext>) =>
    deps.subjectContexts.set(name, { ...(deps.subjectContexts.get(name) as SubjectContext), ...part });
  return { deps, down, autonomy, roles, configure };
}

function buildService(name: string, host: Host, down: ReadonlySet<string>): SubjectContext {
  const nodes = ['web-1', `${name}-host`].map(
    (place, at): NodeDescription => ({
      name: `${name}-${at + 1}`,
      host: place,
      runner: { kind: 'systemd', name, isUserUnit: false },
      configFiles: [`/etc/${name}.conf`],
      role: null,
      sudo: false,
      isUp: true,
      addresses: [],
    }),
  );
  const ids = nodes.map((node) => node.name);
  const shell = (command: string) => ({ kind: 'shell', host: 'web-1', command }) as const;
  const restart = (action: string, unit: string) => ({
    name: action,
    describe: () => `restart ${unit}`,
    cures: ['process-dead'],
    precondition: () => YES,
    call: () => shell(`systemctl restart ${unit}`),
    inverse: () => ({ kind: 'restore', describe: 'go back', call: shell(`systemctl try-restart ${unit}`) }) as const,
    isDone: () => YES,
    timeoutMs: 20_000,
  });
  const listBroken = () =>
    ids.filter((id) => down.has(id)).map((target) => ({ target, severity: 'high', message: 'down' }) as const);
  const subject = definePlugin({
    name,
    checks: [
      { name: 'up', title: 'up', use: 'files', check: () => ({ invariant: 'up', known: true, broken: listBroken() }) },
    ],
    actions: [restart('bounce', name), restart('bounce-cache', 'cache')],
    getParameters: (_, node) => ({ host: nodes[ids.indexOf(node)]?.host ?? '', unit: name }),
    quorum: () => ({
      observedAt: new Date().toISOString(),
      gap: null,
      groups: [{ id: name, voters: ids, need: 1, behind: [] }],
      members: nodes.map(({ name: id, host }) =>
        down.has(id) ? { id, host, alive: 'no', impaired: 'down' } : { id, host, alive: 'yes', impaired: null },
      ),
    }),
  });
  const dependencies = { startFiles: [`/srv/${name}/main.py`], dataDirs: [`/var/lib/${name}`], paths: [] };
  const body = JSON.stringify({ differences: [], dependencies });
  const machines = new Map(nodes.map((node) => [node.host, `${node.host}.example`]));
  return {
    subject,
    environment: 'prod',
    observer: { observe: async () => ({}), http: async () => ({ status: 200, body }) },
    hosts: new Map([['web-1', host]]),
    endpoints: () => ({}),
    listNodes: async () => nodes,
    machines,
    physicalMachines: machines,
    watch: { sampleMs: 10_000 },
  } as unknown as SubjectContext;
}
