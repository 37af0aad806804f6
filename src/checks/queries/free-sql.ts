import { redact } from '../../domain/text/redact.js';
import { matchesAny } from '../../policy/changes/statement.js';
import type { SubjectNode } from '../../subject/members.js';
import { EVERYTHING } from '../sources/parse-body.js';
import { type ReadDeps, readSource } from '../sources/read.js';
import { failed, type SourceResult } from '../sources/reading.js';
import type { SqlSettings } from './schema.js';

/** What the service's `sql.free.check` found on one node. */
export type RoleVerdict =
  | { readonly kind: 'read-only' }
  | { readonly kind: 'can-write' | 'unknown'; readonly reason: string };

export const MAX_SHOWN_ROWS = 100;
export const QUERY_TIMEOUT_MS = 5_000;
const MAX_NAMED_PRIVILEGES = 5;

/** Runs statements that nobody has reviewed. The database's permissions make them harmless; Medic does not parse them. */
export class FreeSql {
  private readonly verdicts = new Map<string, { readonly atMs: number; readonly verdict: Promise<RoleVerdict> }>();
  private readonly readOnlyNodes = new Set<string>();
  private readonly closing = new AbortController();

  constructor(
    private readonly settings: NonNullable<SqlSettings['free']> & Pick<SqlSettings, 'on'>,
    private readonly deps: ReadDeps,
  ) {}

  get isOffered(): boolean {
    return this.readOnlyNodes.size > 0;
  }

  get canChooseDatabase(): boolean {
    return this.settings.command.includes('MEDIC_DATABASE');
  }

  checkRole(node: SubjectNode, maxAgeMs = 0): Promise<RoleVerdict> {
    const atMs = this.deps.now();
    const earlier = this.verdicts.get(node.name);
    if (earlier && atMs - earlier.atMs < maxAgeMs) return earlier.verdict;
    const verdict = this.read(this.settings.check, node, this.closing.signal).then((result) => {
      const found = judgeRole(result, this.settings.harmless);
      this.readOnlyNodes[found.kind === 'read-only' ? 'add' : 'delete'](node.name);
      return found;
    });
    this.verdicts.set(node.name, { atMs, verdict });
    return verdict;
  }

  /** Checks the role before every statement and in its database, because grants differ by database and can change. */
  async run(statement: string, node: SubjectNode, signal: AbortSignal, database?: string): Promise<SourceResult> {
    const { allow, check, harmless } = this.settings;
    if (database && !this.canChooseDatabase) return failed('`sql.free.command` does not use $MEDIC_DATABASE');
    if (allow && !matchesAny(statement.trim().replace(/\s/g, ' '), allow))
      return failed(`the statement must match ${allow.join(' or ')}`);
    const inDatabase = database ? await this.read(check, node, signal, database) : null;
    if (inDatabase?.kind === 'response' && inDatabase.problem && this.readOnlyNodes.has(node.name))
      return {
        kind: 'unavailable',
        reason: `Medic's read-only role could not use the database ${database} on ${node.name} (${inDatabase.problem}). Only a person can grant access to a database`,
      };
    const verdict = inDatabase ? judgeRole(inDatabase, harmless) : await this.checkRole(node);
    if (verdict.kind === 'read-only') return this.read(statement, node, signal, database);
    const place = database ? `${node.name} in the database ${database}` : node.name;
    return { kind: 'unavailable', reason: `free SQL is off on ${place}: ${verdict.reason}` };
  }

  close(): void {
    this.closing.abort();
  }

  private read(statement: string, node: SubjectNode, signal: AbortSignal, database?: string): Promise<SourceResult> {
    const { command: client, on } = this.settings;
    const variant = { kind: 'sql', template: statement, isLiteral: true, client, on, database } as const;
    const limits = { timeoutMs: QUERY_TIMEOUT_MS, maxShownRows: MAX_SHOWN_ROWS };
    return readSource({ variant, node, needs: EVERYTHING, signal, ...limits }, this.deps);
  }
}

function judgeRole(result: SourceResult, harmless: readonly string[] | undefined): RoleVerdict {
  if (result.kind !== 'response' || !Array.isArray(result.value)) {
    const reason = result.kind === 'response' ? result.problem : result.reason;
    return { kind: 'unknown', reason: `its role could not be checked (${reason})` };
  }
  const found = result.value
    .map((row: object) => Object.values(row).join(' '))
    .filter((row) => !matchesAny(row, harmless))
    .map((row) => redact(row, { known: [] }).text);
  if (found.length === 0) return { kind: 'read-only' };
  const more = found.length > MAX_NAMED_PRIVILEGES ? ', and more' : '';
  return {
    kind: 'can-write',
    reason: `its role is not read-only (${found.slice(0, MAX_NAMED_PRIVILEGES).join(', ')}${more})`,
  };
}
