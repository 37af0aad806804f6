import { listAgentNames } from '../../src/config/agent.js';
import type { KnownNames } from '../../src/config/check-names.js';
import { ROLL_BACK } from '../../src/source/roll-back.js';
import type { KnownType } from '../../src/subject/type.js';
import { KNOWN_TYPES, SUBJECT_TYPES } from '../../subjects/registry.js';
import { agentsFolder } from './content.js';

let cachedNames: Promise<KnownNames> | undefined;

/**
 * Returns the names that configuration files may refer to: catalogue actions, agents, subject types and lab subjects.
 */
export function knownNames(): Promise<KnownNames> {
  cachedNames ??= readNames();
  return cachedNames;
}

async function readNames(): Promise<KnownNames> {
  const types = SUBJECT_TYPES.map(({ name }) => name);
  const subjects: Awaited<ReturnType<KnownType['describe']>>[] = [];
  // Load sequentially, because they share much of their code.
  for (const type of KNOWN_TYPES) subjects.push(await type.describe());
  return {
    subjects: KNOWN_TYPES.map(({ name }) => name),
    types,
    actions: [...new Set([...subjects.flatMap(({ actions }) => actions.map(({ name }) => name)), ROLL_BACK])],
    agents: await listAgentNames(agentsFolder()),
  };
}
