import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { findPackages } from '../../../src/drift/seen/packages.js';
import { openSeenLog } from '../../../src/evidence/seen-changes.js';
import { createLocalHost } from '../../../src/host/local.js';
import { openTestChangeLog } from '../../support/change-log.js';
import { openComparedNodes } from '../../support/compared-nodes.js';

const dir = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'medic-seen-')));
const [config, link] = [join(dir, 'conf/app.conf'), join(dir, 'current')];
let server: ChildProcess;

afterAll(() => {
  server.kill();
  fs.rmSync(dir, { recursive: true });
});

function switchTo(release: string): void {
  fs.mkdirSync(join(dir, 'releases', release), { recursive: true });
  fs.writeFileSync(join(dir, 'releases', release, 'app.json'), JSON.stringify({ release }));
  fs.rmSync(link, { force: true });
  fs.symlinkSync(`releases/${release}`, link);
}

it('logs an edit, a release and its rollback once each, whichever worker reads the node', async () => {
  fs.mkdirSync(join(dir, 'conf'));
  fs.writeFileSync(config, 'workers 4\npassword first-secret-1\n');
  switchTo('102');
  const script = 'const s = net.createServer().listen(0, "127.0.0.1", () => console.log(s.address().port))';
  server = spawn(process.execPath, ['-e', script], { cwd: join(dir, 'conf') });
  const [port] = await once(server.stdout as NodeJS.ReadableStream, 'data');
  const log = openTestChangeLog();
  const place = { addresses: [`127.0.0.1:${Number(port)}`], configFiles: [config, join(link, 'app.json')] };
  const [first, second] = [1, 2].map(() =>
    openComparedNodes({
      dir: join(dir, 'state'),
      hosts: new Map([['web-1', createLocalHost({ name: 'web-1', path: process.env.PATH ?? '' })]]),
      nodes: [
        { name: 'a', role: 'app', host: 'web-1', sudo: false, runner: { kind: 'unknown' }, isUp: true, ...place },
      ],
      logSeen: openSeenLog(log, { environment: 'production', service: 'shop', now: Date.now, warn: () => {} }),
    }),
  );
  await first.takeSnapshots();
  await first.compare('a', { isUp: true });
  expect(await log.listAll()).toEqual([]);

  fs.writeFileSync(config, 'workers 8\npassword other-secret-2\n');
  switchTo('103');
  await Promise.all([first, second].map((worker) => worker.compare('a', { isUp: false })));
  switchTo('102');
  fs.appendFileSync(config, '# only a comment\n');
  for (const worker of [second, first]) await worker.compare('a', { isUp: true });
  await Promise.all([first.close(), second.close()]);

  const changes = await log.listAll();
  expect(changes.map(({ summary }) => summary).sort()).toEqual([
    `${config} was edited: workers, password`,
    `release 102 -> 103 at ${link}`,
    `release 103 -> 102 at ${link}`,
  ]);
  expect(changes.filter(({ notBefore, host, service }) => notBefore || host !== 'web-1' || service !== 'shop')).toEqual(
    [],
  );
}, 120_000);

it("names a program's package and version", async () => {
  const host = createLocalHost({ name: 'web-1', path: process.env.PATH ?? '' });
  expect([...(await findPackages(host, ['/usr/bin/bash', config])).values()]).toEqual([
    expect.stringMatching(/^bash \d\S+$/),
  ]);
});
