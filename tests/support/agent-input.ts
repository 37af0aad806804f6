import { join } from 'node:path';
import { readInputFiles } from '../../src/agents/read-input-files.js';

/** Reads the input material for an agent from a fixture directory. */
export const readAgentFixture = (agent: string, name: string) =>
  readInputFiles([join(import.meta.dirname, '../fixtures/agents', agent, name)]).then(({ material }) => material);
