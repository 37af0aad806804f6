import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { collect } from '../../../src/drift/snapshot/collect.js';
import { createLocalHost } from '../../../src/host/local.js';
import { withHome } from '../evidence/home.js';

const ROUTINE = { hostFactsAfterMs: 0, patience: 'full' } as const;

function openNode(folder: string, programs: Record<string, string>) {
  for (const [name, code] of Object.entries({ systemctl: `echo MainPID=${process.pid}`, ...programs }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${code}`, { mode: 0o755 });
  const host = createLocalHost({ name: 'h', path: `${folder}:/usr/bin:/bin` });
  const runner = { kind: 'systemd', name: 'app', isUserUnit: false } as const;
  const http = async () => ({ status: null, body: '', node: null });
  return {
    node: { name: 'a', role: null, host: 'h', runner, sudo: false, isUp: true, addresses: [] },
    deps: { hosts: new Map([['h', host]]), http, secrets: [], now: Date.now },
  };
}

it("reads a node's ports anew for each routine snapshot, although the host's network is shared", () =>
  withHome(async (folder) => {
    const listen = (port: number) =>
      writeFileSync(join(folder, 'table'), `LISTEN 0 5 *:${port} *:* users:(("app",pid=${process.pid},fd=3))`);
    const { node, deps } = openNode(folder, { ss: `cat ${folder}/table` });
    listen(81);
    const first = await collect(node, { ...ROUTINE, readsErrors: false }, deps);
    listen(82);
    const second = await collect(node, { ...ROUTINE, readsErrors: false }, deps);

    expect([first, second].map(({ snapshot }) => snapshot.dependencies.ports)).toEqual([[81], [82]]);
  }));

it('gives each command a time limit once one has hung in a routine snapshot', () =>
  withHome(async (folder) => {
    const tc = `cat /proc/$PPID/comm >> ${folder}/parents; grep -q timeout ${folder}/parents || exec sleep 60`;
    const { node, deps } = openNode(folder, { tc });
    const { failure } = await collect(node, { ...ROUTINE, readsErrors: false }, deps);

    expect(failure).toBeNull();
    expect(readFileSync(join(folder, 'parents'), 'utf8')).toBe('bash\ntimeout\n');
  }));
