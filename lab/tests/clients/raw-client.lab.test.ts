import { createServer, type Http2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createRawClient, type RawClient } from '../../clients/raw-client.js';

const RAW_REQUEST = {
  context: { region_id: '1', region_epoch: { conf_ver: '1', version: '1' }, peer: { id: '2', store_id: '3' } },
  key: Buffer.from('k'),
};

describe('a client of an unresponsive store', () => {
  let silent: Http2Server;
  let client: RawClient;

  beforeEach(async () => {
    silent = createServer().on('stream', () => undefined);
    await new Promise<void>((ready) => silent.listen(0, '127.0.0.1', ready));
    client = createRawClient();
  });

  afterEach(() => {
    client.close();
    silent.close();
  });

  it('drops the connection and sends the next request over a new one immediately', async () => {
    const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
    for (let again = 0; again < 3; again += 1)
      expect(await client.request(address, RAW_REQUEST, 30)).toEqual({ kind: 'failed', why: 'timeout' });
  });
});
