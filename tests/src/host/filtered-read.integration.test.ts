import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { redact } from '../../../src/domain/text/redact.js';
import { runFilteredRead } from '../../../src/host/filtered-read.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createSupervisedHost, LOGIN_SHELL } from '../../../src/host/supervised.js';

const PATH = '/usr/bin:/bin';
const from = createLocalHost({ name: 'here', path: PATH });
const supervised = createSupervisedHost({ name: 'here', ...LOGIN_SHELL, from, explain: String });
const clean = (text: string) => redact(text, { known: [] }).text;

const SECRET = 'Zq7hunter4Kx';
const KEY_LINE = 'MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7Zq7keyline4K';
const KEY = `-----BEGIN PRIVATE KEY-----\n${KEY_LINE}\n-----END PRIVATE KEY-----\n`;
const FILES: Readonly<Record<string, string>> = {
  'conf/app.toml': `port = 20160\npassword = "${SECRET}"\nworkers = 4\n`,
  'conf/a b,&.toml': 'port = 2379\n',
  'conf/app.json': `{"port": 1, "password": "${SECRET}"}\n`,
  'conf/tls.pem': KEY,
  'app.log': 'INFO started\nERROR disk full\nINFO stopped\n',
};
const BIG_LINES = 200_000;
const RELEASE_FILES = 300;

const root = mkdtempSync(join(tmpdir(), 'medic-filters-'));
/** `raw` holds the files, and `masked` holds what the redactor makes of each. */
const [raw, masked] = [join(root, 'raw'), join(root, 'msk')];

beforeAll(() => {
  chmodSync(root, 0o755);
  for (const [dir, convert] of [
    [raw, String],
    [masked, clean],
  ] as const) {
    mkdirSync(join(dir, 'conf'), { recursive: true });
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(dir, name), convert(text));
    writeFileSync(join(dir, 'app.toml.gz'), gzipSync(convert(FILES['conf/app.toml'] ?? '')));
    writeFileSync(join(dir, 'binary'), Buffer.from([0, 255, 254, 10, 0]));
  }
  const lines = Array.from(
    { length: BIG_LINES },
    (_, at) => `${at % 1000 ? 'INFO' : 'ERROR'} request ${at} was served`,
  );
  writeFileSync(join(raw, 'big.log'), `${lines.join('\n')}\n${KEY}WARN password=${SECRET}\n`);
  mkdirSync(join(raw, 'web'));
  writeFileSync(join(raw, 'web/.htpasswd'), `admin:${SECRET}\n`);
  writeFileSync(join(raw, 'web/userlist.txt'), `"admin" "${SECRET}"\n`);
  writeFileSync(join(raw, 'web/site.conf'), 'user admin\n');
  mkdirSync(join(raw, 'links'));
  symlinkSync('../web/userlist.txt', join(raw, 'links/app.log'));
  for (const release of [1, 2]) {
    const write = (name: string, text: string) => writeFileSync(join(raw, `v${release}`, name), text);
    mkdirSync(join(raw, `v${release}/__pycache__`), { recursive: true });
    for (let at = 0; at < RELEASE_FILES; at += 1) write(`module-${at}.py`, `limit = ${at === 7 ? release : 0}\n`);
    write('__pycache__/app.pyc', `\0${release}`);
    write('.env', `LIMIT=${SECRET}${release}\n`);
    write('db.toml', `password = "${SECRET}${release}"\n`);
    write('app.toml', `password = "${SECRET}"\nlimit = ${release}\n`);
    write(`only-${release}.txt`, 'new\n');
  }
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

async function query(command: string, host: Host = supervised) {
  const request = { command: command.replaceAll('DIR', raw), timeoutMs: 60_000, maxBytes: 100_000, redact: clean };
  const { outcome, output } = await runFilteredRead(host, request);
  return { exit: outcome.exitCode, output: output.replaceAll(raw, 'DIR'), failure: outcome.failure };
}

function runOnMaskedFiles(command: string) {
  const script = `(${command.replaceAll('DIR', masked)}) 2>&1; printf '\\0%s' $?`;
  const printed = execFileSync('bash', ['--norc', '-c', script], { env: { PATH, LANG: 'C.UTF-8' }, encoding: 'utf8' });
  const end = printed.lastIndexOf('\0');
  return {
    exit: Number(printed.slice(end + 1)),
    output: printed.slice(0, end).replaceAll(masked, 'DIR'),
    failure: null,
  };
}

describe('a filtered query prints what it would if the files on the host were redacted', () => {
  it.concurrent.each([
    'tail -n 2 DIR/conf/tls.pem | head -n 1',
    'grep -A1 BEGIN DIR/conf/tls.pem | tail -n 1',
    'rev DIR/conf/app.toml',
    'printf x; cat DIR/conf/app.json',
    'cat DIR/conf/app.toml | tr a-z A-Z | cut -d= -f2',
    "sed 's/password//' DIR/conf/app.toml",
    "awk '{print $3}' DIR/conf/app.toml",
    'grep -o \'".*"\' DIR/conf/app.toml',
    "grep -c 'password = \"Z' DIR/conf/app.toml",
    'grep -q Zq7 DIR/conf/app.toml && echo yes || echo no',
    'head -c 30 DIR/conf/app.toml | tail -c 5',
    'od -c DIR/conf/app.toml',
    'jq -r .password DIR/conf/app.json',
    'x=$(cat DIR/conf/app.toml); echo $x | rev',
    'echo "$(<DIR/conf/app.toml)" | rev',
    'echo `cut -c 10- DIR/conf/app.toml`',
    'while read -r _ _ value; do echo "$value"; done < DIR/conf/app.toml',
    '{ cat DIR/conf/app.toml; echo end; } 2>&1 | rev',
    'diff <(rev DIR/conf/app.toml) <(rev DIR/app.log)',
    'cd DIR/conf && timeout 9 rev app.toml',
    'zcat DIR/app.toml.gz | rev; zgrep -o "= .*" DIR/app.toml.gz',
    "bash --norc -c 'cat DIR/conf/app.toml' | rev",
    'grep -n port DIR/conf/*.toml',
    "grep -rn --include='*.toml' = DIR/conf | sort",
    'head -n 1 DIR/conf/app.toml DIR/app.log',
    'grep ERROR DIR/app.log | tail -n 50',
    'grep nothing DIR/app.log',
    'set -o pipefail; zcat DIR/missing | tail -n 1',
    'set -o pipefail; grep nothing DIR/app.log | tail -n 1',
    'grep port DIR/missing',
    'cut -c 1 DIR/missing',
    'grep -s port DIR/missing DIR/conf/app.toml',
    'test -f DIR/missing && rev DIR/missing; rev DIR/missing 2> /dev/null; echo done',
    'od -An -tx1 DIR/binary',
    "grep -rc 'password = \"Z' DIR/conf | sort",
    "grep -rho -e '= .*' DIR/conf | sort",
    'grep -r nothing DIR/conf',
    "sed -n '/pass/p' DIR/conf/app.toml",
    "awk '/ERROR/' DIR/app.log",
  ])('%s', async (command) => {
    expect(await query(command)).toEqual(runOnMaskedFiles(command));
  });

  it('on a host without a supervisor too', async () => {
    const command = 'rev DIR/conf/app.toml';
    expect(await query(command, from)).toEqual(runOnMaskedFiles(command));
  });
});

describe('a filtered query', () => {
  it("filters a command's output only after redacting it", async () => {
    const server = spawn('bash', ['--norc', '-c', 'read -r _', 'server', `--password=${SECRET}`]);
    try {
      const { output } = await query(`ps -ww -o args= -p ${server.pid} | grep server | cut -d= -f2`);
      expect(output).toBe('[redacted]\n');
    } finally {
      server.kill();
    }
  });

  it.each(['grep -r admin DIR/web', 'cat DIR/web/[us]*', 'rev < DIR/web/userlist.txt'])(
    'withholds a credential store that it reaches indirectly: %s',
    async (command) => {
      const { output } = await query(command);
      expect(output).toMatch(/userlist\.txt (was|were) not read/);
      expect(output).not.toMatch(/Zq7|7qZ/);
    },
  );
});

it.each([
  'cat DIR/links/app.log',
  'tail DIR/links/*',
  'env -i /usr/bin/cat DIR/links/app.log',
  'grep -R admin DIR/links',
  'zcat -f DIR/links/app.log',
  'zgrep admin DIR/links/app.log',
  'diff -rN DIR/conf DIR/links',
])('the host withholds a credential store behind a link: %s', async (command) => {
  const { output } = await query(command);
  expect(output).toContain('DIR/links/app.log was not read');
  expect(output).not.toContain('Zq7');
});

describe('a query on folders', () => {
  it('searches hundreds of files, and says which it left out', async () => {
    const { exit, output } = await query("grep -rniE 'limit ?= ?[1-9]|password' DIR/v2 | sort");
    expect(exit).toBe(0);
    expect(output.split('\n')).toEqual([
      'DIR/v2/app.toml:1:password = "[redacted]"',
      'DIR/v2/app.toml:2:limit = 2',
      'DIR/v2/db.toml:1:password = "[redacted]"',
      'DIR/v2/module-7.py:1:limit = 2',
      expect.stringContaining('DIR/v2/.env was not read'),
      expect.stringContaining('DIR/v2/__pycache__/app.pyc was not read'),
      '',
    ]);
  });

  it('does not claim that nothing matches if a file was left out', async () => {
    expect(await query('grep -rq Zq7 DIR/web')).toMatchObject({ exit: 2 });
  });

  it('compares redacted copies of the files that differ', async () => {
    const { exit, output } = await query('diff -r -x __pycache__ DIR/v1 DIR/v2');
    expect(exit).toBe(1);
    expect(output.split('\n')).toEqual([
      'Files DIR/v1/.env and DIR/v2/.env differ',
      ...['diff DIR/v1/app.toml DIR/v2/app.toml', '2c2', '< limit = 1', '---', '> limit = 2'],
      'Files DIR/v1/db.toml and DIR/v2/db.toml differ only in redacted values',
      ...['diff DIR/v1/module-7.py DIR/v2/module-7.py', '1c1', '< limit = 1', '---', '> limit = 2'],
      ...['Only in DIR/v1: only-1.txt', 'Only in DIR/v2: only-2.txt'],
      expect.stringContaining('DIR/v2/.env was not read'),
      '',
    ]);
  });

  it('shows a new file with -N, and passes the comparison to a filter', async () => {
    const { output } = await query('cd DIR && diff -ruN v1 v2 | grep -A2 "^+++ v2/only-2"');
    expect(output).toMatch(/^\+\+\+ v2\/only-2.txt\n@@ .*\n\+new\n/);
  });
});

describe('a query on a log that is too large to redact whole', () => {
  it.concurrent.each([
    ['grep ERROR DIR/big.log | tail -n 1', 'ERROR request 199000 was served\n'],
    ['grep -n "request 7 " DIR/big.log', '8:INFO request 7 was served\n'],
    ['grep -c ERROR DIR/big.log', '200\n'],
    ['cat DIR/big.log | grep ERROR | wc -l', '200\n'],
    ['grep -h "ERROR.*[0l]$" DIR/app.log DIR/big.log', 'ERROR disk full\n'],
    ["sed -n '2,2p' DIR/big.log", 'INFO request 1 was served\n'],
    ["grep ERROR DIR/big.log | head -n 2 | awk '{print $3}'", '0\n1000\n'],
    ['tail -n 1 DIR/big.log | cut -d= -f2', '[redacted]\n'],
    ['grep -A1 BEGIN DIR/big.log | tail -n 1', '[redacted]\n'],
    ["awk 'NR<=1' DIR/big.log", 'ERROR request 0 was served\n'],
    ['head -c 13 DIR/big.log', 'ERROR request'],
    ['zcat -f DIR/big.log DIR/big.log | head -c 13', 'ERROR request'],
    ['tail -c 12 DIR/big.log', '=[redacted]\n'],
    ['grep -h "request 7 \\|MII" DIR/conf/tls.pem DIR/big.log', 'INFO request 7 was served\n[redacted]\n'],
    ['grep -hc Zq7hunter DIR/conf/app.toml DIR/app.log DIR/big.log | head -n 2', '0\n0\n'],
    ['tail -1 DIR/big.log DIR/conf/app.toml | tail -n 2', '==> DIR/conf/app.toml <==\nworkers = 4\n'],
    ['grep -rh "request 7 " DIR/big.log DIR/conf', 'INFO request 7 was served\n'],
  ])('picks whole lines on the host, and redacts them before other filters: %s', async (command, output) => {
    expect(await query(command)).toEqual({ exit: 0, output, failure: null });
  });

  it('takes one run on the host, and transfers only the picked lines', async () => {
    const sizes: number[] = [];
    const host: Host = {
      ...supervised,
      async run(request) {
        const outcome = await supervised.run(request);
        sizes.push(outcome.bytes);
        return outcome;
      },
    };
    await query('tail -n 200 DIR/big.log', host);
    expect(sizes).toHaveLength(1);
    expect(sizes[0]).toBeLessThan(10_000);
  });

  it.each([
    'grep -o "=.*" DIR/big.log',
    'tail -c +13 DIR/big.log',
    'sed -n /MII/p DIR/big.log DIR/conf/tls.pem',
    'grep request DIR/big.log',
  ])('fails if a filter would see raw text: %s', async (command) => {
    expect(await query(command)).toEqual({ exit: null, output: '', failure: expect.stringContaining('too large') });
  });
});

describe('a query on a slow link', () => {
  it("picks lines from a command's output in one run, and transfers that output compressed", async () => {
    writeFileSync(join(raw, 'medium.log'), `${'the same line again\n'.repeat(20_000)}the end\n`);
    const sizes: number[] = [];
    const run: Host['run'] = async (request) => {
      const outcome = await supervised.run(request);
      sizes.push(outcome.bytes);
      return outcome;
    };
    expect(await query('zcat -f DIR/missing DIR/medium.log | tail -n 1', { ...supervised, run })).toMatchObject({
      exit: 0,
      output: expect.stringMatching(/^gzip: DIR\/missing.*\nthe end\n$/),
    });
    expect(sizes).toHaveLength(1);
    expect(sizes[0]).toBeLessThan(5_000);
  });

  it('keeps the parts that arrived before it was cut off, unless a filter saw a secret', async () => {
    const run: Host['run'] = async (request) => {
      const { head } = await supervised.run({ ...request, sink: undefined });
      request.sink?.(Buffer.from(head.slice(0, -45)));
      return { ...EMPTY_OUTCOME, timedOut: true };
    };
    const command = 'grep user DIR/web/site.conf; grep = DIR/conf/app.toml; tail DIR/web/site.conf';
    expect(await query(command, { ...supervised, run })).toMatchObject({
      exit: null,
      output: '$ grep user DIR/web/site.conf\nuser admin\n',
    });
  });
});

describe('a file that holds one bare value', () => {
  beforeAll(() => {
    for (const name of ['bare1', 'bare2']) {
      mkdirSync(join(raw, name));
      writeFileSync(join(raw, name, 'login'), `marmalade${name}\n`, { mode: 0o600 });
      writeFileSync(join(raw, name, 'colour'), `green${name}\n`);
      chmodSync(join(raw, name, 'colour'), 0o644);
    }
  });

  it.each([
    'cat DIR/bare1/NAME',
    "bash -c 'cat DIR/bare1/NAME'",
    'tail -n 1 DIR/bare1/NAME',
    'grep -r . DIR/bare1',
    'diff -r DIR/bare1 DIR/bare2',
  ])('is shown by `%s` only if everyone can read it', async (command) => {
    const { output } = await query(command.replace('NAME', 'login'), from);
    expect(output).toContain('/login was not read');
    expect(output).not.toContain('marmalade');
    expect((await query(command.replace('NAME', 'colour'), from)).output).toContain('green');
  });
});

describe('a restricted file', () => {
  const dir = join(root, 'restricted');
  beforeAll(() => {
    for (const [name, password] of Object.entries({ old: 'marmalade', new: 'otter pond' })) {
      mkdirSync(join(dir, name), { recursive: true });
      writeFileSync(join(dir, name, 'ldap.conf'), `port = 389\nsigner = ${password}\n`, { mode: 0o640 });
    }
    writeFileSync(join(dir, 'open.conf'), 'greeting = marmalade\n');
  });
  const read = async (command: string) => (await query(command.replaceAll('TOP', dir))).output;

  it.each(['cat TOP/old/ldap.conf', 'head -n 2 TOP/old/ldap.conf', 'grep -rh = TOP/old', 'cd TOP/old; cat ldap.conf'])(
    'shows only its harmless values to `%s`',
    async (command) => expect(await read(command)).toBe('port = 389\nsigner = [redacted]\n'),
  );

  it('cannot be searched for a guess, unlike a file that everyone may read', async () => {
    expect(await read('grep -rh marmalade TOP')).toBe('greeting = marmalade\n');
    expect(await read('cd TOP && cat open.conf')).toBe('greeting = marmalade\n');
  });

  it('shows `diff` that a hidden value differs', async () => {
    expect(await read('diff TOP/old/ldap.conf TOP/new/ldap.conf')).toBe(
      '2c2\n< signer = [redacted]\n---\n> signer = [redacted]  (changed)\n',
    );
    expect(await read('diff TOP/old/ldap.conf TOP/old/ldap.conf')).toBe('');
  });
});
