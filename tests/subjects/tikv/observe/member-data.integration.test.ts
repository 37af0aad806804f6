import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createLocalHost } from '../../../../src/host/local.js';
import { withMemberData } from '../../../../subjects/tikv/observe/member-data.js';
import { buildKilledStatus, buildProcessStatus } from '../states.js';

const dir = mkdtempSync(join(tmpdir(), 'medic-member-'));
afterAll(() => rmSync(dir, { recursive: true }));

function writeTestFile(path: string, text: string): string {
  const file = join(dir, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
  return file;
}

writeTestFile('whole/member/wal/0000000000000000-0000000000000000.wal', 'log');
writeTestFile('wiped/dashboard.sqlite.db', '');
writeTestFile('linked/dashboard.sqlite.db', '');
symlinkSync(join(dir, 'whole/member'), join(dir, 'linked/member'));
writeTestFile('closed/ls', '#!/bin/sh\necho "ls: cannot open directory: Permission denied" >&2; exit 2');
writeTestFile('closed/sudo', '#!/bin/sh\nshift 2; exec /bin/ls "$@"');

/** Checks whether a PD member has data, using a mock `systemctl` that reports `line` as the unit's `ExecStart`. */
async function hasData(
  line: string,
  { status = buildKilledStatus({ hasData: undefined }), sudo = false, programs = 'bin' } = {},
) {
  writeTestFile('bin/systemctl', `#!/bin/sh\necho 'ExecStart={ path=/bin/bash ; argv[]=${line} ; ignore_errors=no }'`);
  const hosts = new Map([['h', createLocalHost({ name: 'h', path: `${dir}/${programs}:${dir}/bin:/usr/bin:/bin` })]]);
  const members = [{ node: 'pd-0', host: 'h', name: 'pd-2379', sudo }];
  return (await withMemberData(() => status, members, { hosts, timeoutMs: 10_000 }))('pd-0').value.hasData;
}

it.each([
  ['--data-dir="DIR/whole"', true],
  ['--data-dir DIR/whole/', true],
  ['--data-dir=DIR/wiped', false],
  ['--data-dir=DIR/gone', false],
  ['--data-dir=DIR/wiped # --data-dir=DIR/whole', false],
  ['--data-dir=DIR/linked', undefined],
  ['--data-dir=DIR/whole --data-dir=DIR/wiped', undefined],
  ['--data-dir=DIR/whole --force-new-cluster', undefined],
  ['--data-dir="DIR/whole two"', undefined],
  ['--data-dir=DIR/whole$SUFFIX', undefined],
  ['--data-dir=data', undefined],
  ['--config=conf/pd.toml', undefined],
])('checks whether a dead PD member whose script has %s still has its data: %s', async (options, expected) => {
  const script = writeTestFile('scripts/run_pd.sh', `exec bin/pd-server \\\n    ${options.replaceAll('DIR', dir)}\n`);
  expect(await hasData(`/bin/bash -c ${script}`)).toBe(expected);
});

const INTACT_DATA_COMMAND = `/usr/bin/pd-server --data-dir=${dir}/whole`;

it('reads a directory that the login user cannot access only if sudo is allowed', async () => {
  expect(await hasData(INTACT_DATA_COMMAND, { programs: 'closed' })).toBeUndefined();
  expect(await hasData(INTACT_DATA_COMMAND, { programs: 'closed', sudo: true })).toBe(true);
});

it('does not check the data of a running member', async () => {
  expect(await hasData(INTACT_DATA_COMMAND, { status: buildProcessStatus({ hasData: undefined }) })).toBeUndefined();
});
