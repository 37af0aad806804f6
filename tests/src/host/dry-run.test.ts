import { describe, expect, it } from '@jest/globals';
import { createDryRunHost } from '../../../src/host/dry-run.js';

describe('the dry-run host', () => {
  it('prints the command that it would run, and passes it to its recorder', async () => {
    const receivedCommands: string[] = [];
    const host = createDryRunHost({ name: 'lab', record: (command) => receivedCommands.push(command) });
    const outcome = await host.run({ command: 'labctl start tikv-2', timeoutMs: 1_000 });
    expect(outcome.head).toBe('would run on lab: labctl start tikv-2\n');
    expect(receivedCommands).toEqual(['labctl start tikv-2']);
  });
});
