import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getErrorMessage } from '../../../src/domain/errors.js';
import { MEDIC } from '../../../src/util/command-name.js';
import type { CliOptions } from '../cli-options.js';
import { EXIT } from '../exit-codes.js';
import { investigate } from '../investigate.js';
import { printLine } from '../paragraph.js';
import type { Screen } from '../screen.js';
import { startPrometheus, startStandIn } from './prometheus.js';

/** A real disk cannot be filled without root, so these scripts answer in place of the host's own programs. */
const PROGRAMS = {
  df: `echo 'Filesystem 1024-blocks Used Available Capacity Mounted on'
echo '/dev/sda1 41943040 9227469 32715571 22% /'
case "$*" in *-i*) ;; *) echo '/dev/sdb1 52428800 52428800 0 100% /var/log/mysql' ;; esac`,
  find: `[ "$1" != /var/log/mysql ] || seq -f '1048576\t/var/log/mysql/bin.%06g' 49`,
  du: `echo '52428800\t/var/log/mysql'`,
  journalctl: `echo "$(date -u +%FT%T%z) db-1 mariadbd[812]: [ERROR] Disk is full writing bin.000050 (No space left on device)"`,
  systemctl: 'echo Id=mariadb.service',
};

/** Implements `medic demo --alerts`, which runs `medic investigate` on made-up metrics and a simulated host. */
export async function demoAlerts({ home }: CliOptions, screen: Screen): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'medic-demo-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  // If Medic is root, its queries run as `nobody`.
  chmodSync(folder, 0o755);
  for (const [name, script] of Object.entries(PROGRAMS)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(folder, name), 0o755);
  }
  const { PATH = '' } = process.env;
  const isInstalled = PATH.split(':').some((dir) => existsSync(join(dir, 'prometheus')));
  if (isInstalled) screen.err('starting Prometheus, and waiting for its alerts to fire');
  const real = isInstalled && (await startPrometheus(folder).catch((error) => screen.err(getErrorMessage(error))));
  const server = real || (await startStandIn());
  try {
    const source = real
      ? 'a real Prometheus'
      : `a small stand-in, because Prometheus ${isInstalled ? 'did not start' : 'is not installed'}`;
    printLine(
      screen,
      `The alerts come from ${source}. The metrics and the host db-1 are simulated. No language model is used.`,
    );
    const config = join(folder, 'medic.yaml');
    const tools = { prometheus: { url: `http://127.0.0.1:${server.port}` } };
    writeFileSync(
      config,
      JSON.stringify({ version: 1, tools, hosts: [{ name: 'db-1', address: '127.0.0.1', transport: 'local' }] }),
    );
    screen.out(`\n$ ${MEDIC} investigate`);
    process.env.PATH = `${folder}:${PATH}`;
    // A home of its own keeps the demo's db-1 apart from a real one.
    const options = { home: join(home, 'demo-alerts'), config, limit: 2 };
    const code = await investigate([], { ...options, reasoner: { kind: 'rules' } }, screen);
    screen.out(`\nNow try your own alerts: ${MEDIC} investigate --prometheus URL`);
    return code === EXIT.findings ? EXIT.ok : EXIT.failure;
  } finally {
    process.env.PATH = PATH;
    await server.close();
  }
}
