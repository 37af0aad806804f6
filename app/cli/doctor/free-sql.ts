import { FreeSql, type RoleVerdict } from '../../../src/checks/queries/free-sql.js';
import type { SqlSettings } from '../../../src/checks/queries/schema.js';
import type { ReadDeps } from '../../../src/checks/sources/read.js';
import { type Finding, ok } from '../../../src/domain/finding.js';

const MAX_CHECKED_NODES = 3;

/** Says whether Claude may run its own SQL, and otherwise how to allow that. */
export async function checkFreeSql(
  sql: SqlSettings | undefined,
  state: unknown,
  deps: ReadDeps,
  usesClaude: boolean,
): Promise<Finding[]> {
  const { subject } = deps.open;
  const nodes = subject.nodes?.(state).slice(0, MAX_CHECKED_NODES) ?? [];
  if (!sql?.free || nodes.length === 0) return [];
  const free = new FreeSql({ ...sql, ...sql.free }, deps);
  const verdicts = await Promise.all(nodes.map(async (node) => ({ ...(await free.checkRole(node)), node: node.name })));
  const check = `${subject.name} free SQL`;
  const problems = verdicts.filter((one) => one.kind !== 'read-only');
  const problem = problems.find(({ kind }) => kind === 'can-write') ?? (free.isOffered ? undefined : problems[0]);
  if (!problem) return [ok(check, 'its role cannot write, so Claude may run its own statements')];
  // Without a role of its own, free SQL uses Medic's account, which a team may have given more rights on purpose.
  if (problem.kind === 'can-write' && sql.free.command === sql.command)
    return [{ check, state: 'absent', seen: `optional, and off on ${problem.node}, because ${problem.reason}` }];
  return [{ check, ...explainWhyOff(problem, sql.free.setup, usesClaude) }];
}

/** The setup needs a superuser, so it is shown only to someone who can use it, or whose role can write. */
export function explainWhyOff(
  problem: Exclude<RoleVerdict, { kind: 'read-only' }> & { readonly node: string },
  script: string | undefined,
  usesClaude: boolean,
): Omit<Finding, 'check'> {
  const off = `off on ${problem.node}, because ${problem.reason}`;
  if (problem.kind === 'can-write')
    return { state: 'fix', seen: `${off}. Give the role exactly the grants below`, script };
  const optional = 'optional, and only for Claude, which can then write its own read-only statements';
  if (!usesClaude)
    return { state: 'absent', seen: `${optional}. \`medic doctor --sql\` prints its setup once Claude is configured` };
  return {
    state: 'absent',
    seen: `${optional}. It is ${off}. To turn it on, run what \`medic doctor --sql\` prints`,
    script,
  };
}
