import { join } from 'node:path';
import { readInputFiles } from '../../src/agents/read-input-files.js';

/** What an agent is given of a folder of fixtures. */
export const fixtureOf = (agent: string, name: string) =>
  readInputFiles([join(import.meta.dirname, '../fixtures/agents', agent, name)]).then(({ material }) => material);
