import { createServer } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { type InstanceHandle, withInstanceHandle } from '../../../app/instance/instance-handle.js';
import { MedicError } from '../../../src/domain/errors.js';
import { findFreePort } from '../../support/free-port.js';
import { createTemporaryFolder } from './process/temporary.js';

const getOptions = () => ({ home: createTemporaryFolder(), report: () => {} });

const choosePort = (preferred: number) => async (instanceHandle: InstanceHandle) => {
  const port = await instanceHandle.port('--metrics-port', preferred);
  await instanceHandle.close();
  return port;
};

describe('the choice of ports', () => {
  it('skips the default and configured intake ports', async () => {
    expect(await withInstanceHandle(getOptions(), choosePort(9465))).toBeGreaterThan(9465);
    const port = await findFreePort();
    const intake = { listen: { host: '127.0.0.1', port }, token: { env: 'TOKEN' } };
    expect(await withInstanceHandle({ ...getOptions(), intake }, choosePort(port))).toBeGreaterThan(port);
  });

  it('is retried when another program takes the port first', async () => {
    const preferred = await findFreePort();
    const other = createServer();
    const start = async (instanceHandle: InstanceHandle) => {
      if (other.listening) return choosePort(preferred)(instanceHandle);
      const port = await instanceHandle.port('--metrics-port', preferred);
      await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve));
      throw new MedicError('MEDIC_PORT_TAKEN', `port ${port} is in use`);
    };
    expect(await withInstanceHandle(getOptions(), start).finally(() => other.close())).toBeGreaterThan(preferred);
  });
});
