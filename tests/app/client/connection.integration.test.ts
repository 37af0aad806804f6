import { describe, expect, it } from '@jest/globals';
import { connectClient } from '../../../app/client/connection.js';
import { isTemporalResponding } from '../../../app/instance/process/dev-server.js';
import { startSilentServer } from '../../support/silent-server.js';
import { withTemporalServer } from '../../support/temporal-server.js';

const server = withTemporalServer();

describe('connecting to Temporal', () => {
  it('returns a client for the namespace', async () => {
    const { client } = server.connected;
    expect(client.options.namespace).toBe('default');
    expect((await client.workflow.count('WorkflowId = "none"')).count).toBe(0);
  });

  it('names the address when no server responds', async () => {
    const connected = connectClient({ address: '127.0.0.1:1', namespace: 'default', withinMs: 500 });
    await expect(connected).rejects.toMatchObject({
      code: 'MEDIC_TEMPORAL_UNREACHABLE',
      message: expect.stringContaining('Temporal is not responding at 127.0.0.1:1: '),
    });
  });

  it('times out on a server that accepts the connection but never responds', async () => {
    const { address, close } = await startSilentServer();
    await expect(connectClient({ address, namespace: 'default', withinMs: 500 })).rejects.toMatchObject({
      code: 'MEDIC_TEMPORAL_UNREACHABLE',
    });
    close();
  });

  it('distinguishes an existing namespace from a missing one', async () => {
    const { address } = server;
    expect(await isTemporalResponding({ address, namespace: 'default' })).toBe(true);
    expect(await isTemporalResponding({ address, namespace: 'nowhere' })).toBe(false);
  });
});
