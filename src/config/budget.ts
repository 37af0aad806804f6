import * as z from 'zod';
import { type Ceilings, MAX_USD } from '../domain/budget/ceilings.js';
import { MAX_AGENTS } from '../domain/budget/ledger-totals.js';
import { AGENT_NAME } from '../domain/budget/reservation.js';
import { checkNames, type KnownNames } from './check-names.js';
import { addIssue, parsedText } from './schema-issues.js';
import { parseYaml, readConfigText } from './yaml-file.js';

const Usd = z.number().min(0).max(MAX_USD);

const Percent = parsedText((text) => {
  const percent = Number(/^([0-9]{1,3})%$/.exec(text)?.[1]);
  return percent >= 1 && percent <= 100 ? percent / 100 : null;
}, 'must be a percentage like `80%`');

const Budget = z
  .strictObject({
    version: z.literal(1),
    month: Usd,
    agents: z.record(z.string(), Usd).superRefine(checkAgentNames),
    ticket: Usd,
    warnAt: Percent,
  })
  .describe('a budget');

export interface LoadedBudget {
  readonly ceilings: Ceilings;
  readonly sha256: string;
  readonly warnings: readonly string[];
}

/** Loads `policies/budget.yaml`; amounts are dollars. Throws `MEDIC_CONFIG_*` with file, line and column. */
export async function loadBudget(path: string, known: KnownNames = {}): Promise<LoadedBudget> {
  const { text, sha256 } = await readConfigText(path);
  const { month, agents, ticket, warnAt } = parseYaml({ path, text }, Budget);
  const names = Object.keys(agents).map((name) => ({
    name,
    path: ['agents', name],
    isKey: true,
    what: 'the name of an agent',
    known: known.agents,
  }));
  const warnings = checkNames({ path, text }, names);
  return { ceilings: { monthUsd: month, agents, ticketUsd: ticket, warnAt }, sha256, warnings };
}

function checkAgentNames(agents: Readonly<Record<string, number>>, context: z.RefinementCtx): void {
  const names = Object.keys(agents);
  for (const name of names.filter((each) => !AGENT_NAME.test(each)))
    addIssue(context, [name], 'is not the name of an agent', agents);
  if (names.length > MAX_AGENTS) addIssue(context, [], `must have at most ${MAX_AGENTS} agents`, agents);
}
