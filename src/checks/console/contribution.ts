import { CLUSTER } from '../../domain/ids.js';
import { forbid, reject } from '../../policy/changes/refusal.js';
import { classifyStatement, trimStatement } from '../../policy/changes/statement.js';
import type { Contribution } from '../../subject/contribution.js';
import type { ServiceDefinition } from '../../subject/definition.js';
import type { ConsoleSettings } from './schema.js';
import { buildConsoleScript, canChooseDatabase } from './script.js';

/** A console, and the hosts on which it is on. The cluster state has it, so that a ticket can be replayed. */
export interface RecordedConsole extends ConsoleSettings {
  readonly hosts: readonly string[];
  readonly isOnInPods?: boolean;
}

const DEFAULT_TIMEOUT_MS = 120_000;

export const contributeConsole = (
  settings: RecordedConsole,
  service: Pick<ServiceDefinition<unknown>, 'name' | 'nodes' | 'quorum'>,
): Contribution<unknown> => ({
  name: 'console',
  promptContext: describeConsole(settings),
  resolveStatement(state, target, change) {
    const statement = trimStatement(change.statement);
    const verdict = classifyStatement(statement, settings);
    if ('code' in verdict) return verdict;
    const nodes = service.nodes?.(state) ?? [];
    const node = nodes.find(({ name }) => name === target || (target === CLUSTER && nodes.length === 1));
    if (!node) return reject(`the target of a statement must be one node of ${service.name}`);
    const { host = node.name } = node.parameters;
    if (!settings.isOnInPods && !settings.hosts.includes(host))
      return forbid(`the console of ${service.name} is off on ${host} (${explainHowToEnable(settings)})`);
    const { timeout: timeoutMs = DEFAULT_TIMEOUT_MS } = settings;
    const script = buildConsoleScript({ ...settings, timeoutMs }, { ...change, statement }, node);
    if (!script.ok) return reject(script.why);
    const isDown = service.quorum(state).members.some((member) => member.id === node.name && member.isDown);
    return {
      node: node.name,
      host,
      command: script.value,
      stops: verdict.effect !== 'routine',
      isAssumed: verdict.effect === 'unknown',
      // A console that works while its node is down may be able to start it.
      starts: isDown,
      isDown,
      irreversible: 'a console statement has no rollback',
      timeoutMs,
    };
  },
});

function explainHowToEnable({ enabled = true }: ConsoleSettings): string {
  if (enabled === true) return 'Medic cannot run commands there';
  return `set ${enabled ? '`access: repair` on the host, or ' : ''}\`console.enabled: true\``;
}

const SQL_SCOPE =
  'It takes administrative SQL without comments: one setting, ending sessions, starting replication, vacuum, an index (also on an expression), and the limits or expiry of an account. One that can block clients counts as stopping the node, so end sessions by ID, and build an index with CONCURRENTLY or ADD INDEX.';

function describeConsole({ description, language, command, hosts, isOnInPods }: RecordedConsole): string {
  if (hosts.length === 0 && !isOnInPods)
    return "This service's console is off. If a statement is the repair, escalate and quote it.";
  return [
    "A `run-statement` change sends one statement to this service's console on the target node. Prefer it to a restart or a call.",
    description,
    language === 'sql' && SQL_SCOPE,
    canChooseDatabase(command) && 'Set `database` to choose where it runs.',
    'If the statement would change data or credentials, weaken recovery, or skip replicated changes, escalate and quote it.',
  ]
    .filter(Boolean)
    .join(' ');
}
