import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { claimPort } from '../../app/instance/process/ports.js';
import { findFreePort, findFreePorts } from './free-port.js';

it('gives no port twice while its server has not started, and none that the kernel gives out', async () => {
  const ports: number[] = [];
  for (let round = 0; round < 30; round += 1) ports.push(...(await findFreePorts(10)));
  expect(new Set(ports).size).toBe(300);
  const [lowest] = readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8').split(/\s/);
  expect(Math.max(...ports)).toBeLessThan(Number(lowest));
});

it('gives a port that Medic can claim', async () => {
  const asked = await findFreePort();
  const { port, release } = await claimPort({ option: '--port', preferred: asked, asked });
  release();
  expect(port).toBe(asked);
});
