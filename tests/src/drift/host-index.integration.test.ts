import { createHash } from 'node:crypto';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from '@jest/globals';
import { buildFilesCall } from '../../../src/domain/drift/comparison.js';
import { LIMITS } from '../../../src/drift/host-index/files.js';
import type { HostIndex, HostIndexDeps } from '../../../src/drift/host-index/host-index.js';
import { reportChanges } from '../../../src/drift/host-index/report.js';
import { openIndexStore } from '../../../src/drift/host-index/store.js';
import { recallDependencies } from '../../../src/drift/host-index/unchanged.js';
import { listWatched } from '../../../src/drift/host-index/watched.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { createLocalHost } from '../../../src/host/local.js';
import { openComparedNodes } from '../../support/compared-nodes.js';
import { openTestIndex } from '../../support/host-index.js';

const top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-index-')));
chmodSync(top, 0o755);
afterAll(() => rmSync(top, { recursive: true }));

const PASSWORD = 'x7Kq29vLm4Pz';

/** A real folder stands in for /etc. */
function createHost(files: Record<string, string>) {
  const dir = mkdtempSync(join(top, 'host-'));
  chmodSync(dir, 0o755);
  const at = (path: string) => join(dir, path);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text.replaceAll('TOP', dir));
  };
  for (const [path, text] of Object.entries(files)) write(path, text);
  const local = createLocalHost({ name: 'here', path: process.env.PATH ?? '' });
  const rig = { commands: [] as string[], logged: [] as string[], isLogDown: false, failsOn: null as string | null };
  const host: Host = {
    name: 'here',
    async run(request, signal) {
      rig.commands.push(request.command);
      return rig.failsOn && request.command.includes(rig.failsOn)
        ? { ...EMPTY_OUTCOME, timedOut: true }
        : local.run(request, signal);
    },
  };
  const openLog =
    (service = 'host') =>
    async (changes) => {
      if (!rig.isLogDown)
        rig.logged.push(...changes.map(({ summary }) => `${service}: ${summary.replaceAll(dir, '')}`));
      return !rig.isLogDown;
    };
  const open = (more: Partial<HostIndexDeps> = {}) =>
    openTestIndex(host, at('home'), { roots: [at('etc')], openLog, ...more });
  const read = async (index: HostIndex) => {
    const result = await index.read();
    if (!result.ok) throw new Error(result.why);
    return result.value;
  };
  const stored = at('home/snapshots/_hosts/here.json.gz');
  return Object.assign(rig, {
    ...{ at, write, host, open, read, stored },
    async start(more: Partial<HostIndexDeps> = {}) {
      const index = open(more);
      await index.keep();
      return index;
    },
    async report(index: HostIndex) {
      const report = reportChanges(await read(index), { host: 'here', sinceMs: 0, nowMs: Date.now() });
      return JSON.parse(JSON.stringify(report).replaceAll(dir, ''));
    },
    readStored: () => String(gunzipSync(readFileSync(stored))),
    listRead: () => rig.commands.splice(0).flatMap((one) => /^index_files=.*/.exec(one)?.[0].replaceAll(dir, '') ?? []),
  });
}

describe("the paths in a node's snapshot", () => {
  const STARTED = '2026-01-01T00:00:00.000Z';

  it.each([
    ['hold after an edit elsewhere', 'etc/other.conf', STARTED, true],
    ['do not hold after a restart', 'etc/other.conf', '2026-01-02T00:00:00.000Z', false],
    ['do not hold after an edit of a startup file', 'etc/app.conf', STARTED, false],
    ['do not hold after an edit in its folder', 'etc/app/site.conf', STARTED, false],
    ['do not hold once any file is new', 'etc/new.conf', STARTED, false],
  ])('%s', async (...[, written, startedAt, holds]) => {
    const host = createHost({ 'etc/app.conf': 'a\n', 'etc/app/site.conf': 'a\n', 'etc/other.conf': 'a\n' });
    const [index, path] = [host.open(), host.at('etc/app.conf')];
    index.claim('app-1', { service: 'app', files: [path], folders: [] });
    await index.keep();
    const { inode: number, sizeBytes, changedAtMs } = index.findClaimed(path);
    const snapshot = {
      at: new Date(changedAtMs - 60_000).toISOString(),
      process: { startedAtMs: Date.parse(STARTED) },
      dependencies: { startFiles: [path] },
      configFolders: [host.at('etc/app')],
      inodes: { [path]: { number, sizeBytes, changedAtMs: Math.floor(changedAtMs / 1000) * 1000 } },
    };
    host.write(written, 'changed\n');
    const store = { read: async () => ({ atStart: snapshot, latest: snapshot }) };
    const deps = { store, findIndex: () => index, now: Date.now, sampleMs: 0 };
    const found = await recallDependencies({ host: 'here', runner: { kind: 'systemd' } }, startedAt, deps);
    expect(found).toEqual(holds ? snapshot.dependencies : null);
  });
});

describe('the changes on a host', () => {
  it('include an edit at any depth, a new file, a deletion, a mode and a link, with what was there before', async () => {
    const zone = 'etc/bind/zones/a/b/db.corp';
    const host = createHost({
      [zone]: 'smtp IN A 10.0.0.1\n',
      'etc/cron.d/report': '* * * * * root true\n',
      'etc/old': 'a = 1\n',
    });
    symlinkSync('old', host.at('etc/link'));
    chmodSync(host.at('etc/cron.d/report'), 0o644);
    const index = await host.start();
    host.write(zone, 'smtp IN CNAME mail\n');
    host.write('etc/sites/a b\n$(id).conf', 'Listen 81\n');
    chmodSync(host.at('etc/cron.d/report'), 0o664);
    for (const name of ['old', 'link']) rmSync(host.at(`etc/${name}`));
    symlinkSync('new', host.at('etc/link'));

    expect((await host.report(index)).changes.map(({ text, lines }) => [text, ...lines]).sort()).toEqual([
      ['entry /etc/link: symlink to new, was symlink to old'],
      [`file /${zone}: changed at line 1`, '- smtp IN A 10.0.0.1', '+ smtp IN CNAME mail'],
      ['file /etc/old: missing', '- a = 1'],
      ['file /etc/sites/a b\n$(id).conf: new', '+ Listen 81'],
      ['mode /etc/cron.d/report: 0664, was 0644'],
    ]);
    expect(host.logged).toContain('host: /etc/cron.d/report changed mode from 0644 to 0664');
  });

  it('leave out a file that was written again as it was, and only that file is read', async () => {
    const host = createHost({ 'etc/a.conf': 'a = 1\n', 'etc/b.conf': 'b = 1\n' });
    const index = await host.start();
    host.listRead();
    await index.keep();
    expect(host.commands).toHaveLength(1);
    host.write('a.new', 'a = 1\n');
    renameSync(host.at('a.new'), host.at('etc/a.conf'));

    expect((await host.report(index)).changes).toEqual([]);
    expect(host.listRead()).toEqual(["index_files=('/etc/a.conf')"]);
  });

  it('include the files that an enabled unit names, but not its data', async () => {
    const unit = '[Service]\nExecStart=TOP/opt/run --config=TOP/opt/app.yaml \\\n TOP/opt/rows.db\n';
    const host = createHost({
      'lib/systemd/system/app.service': unit,
      'opt/app.yaml': 'size: 1\n',
      'opt/rows.db': 'a b\n',
      'etc/a': '',
    });
    symlinkSync(host.at('lib/systemd/system/app.service'), host.at('etc/app.service'));
    const index = await host.start();
    host.write('opt/app.yaml', 'size: 0\n');
    host.write('opt/rows.db', 'c d\n');

    expect((await host.report(index)).changes).toMatchObject([
      { path: '/opt/app.yaml', lines: ['- size: 1', '+ size: 0'] },
    ]);
  });

  it('include a linked folder, unless it is excluded, and an edit beside a certificate', async () => {
    const vpn = (port: number) => `port ${port}\n${rootCertificates[0]}\n`;
    const host = createHost({ 'srv/conf/a': 'a = 1\n', 'etc/vpn.conf': vpn(1194) });
    for (const name of ['app', 'hidden']) symlinkSync('../srv/conf', host.at(`etc/${name}`));
    const index = await host.start({ excluded: [host.at('etc/hidden')] });
    host.write('srv/conf/a', 'a = 2\n');
    host.write('etc/vpn.conf', vpn(1195));

    expect((await host.report(index)).changes.map(({ path }) => path).sort()).toEqual(['/etc/app/a', '/etc/vpn.conf']);
  });

  it('fold a change with its reversal, and show it first when it returns', async () => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    const index = await host.start();
    const set = async (value: number) => {
      host.write('etc/a', `a = ${value}\n`);
      return (await host.report(index)).changes.map(({ text, lines }) => [text.includes('back to'), lines[1]]);
    };
    await set(2);
    expect(await set(1)).toEqual([[true, '+ a = 1']]);
    expect(await set(2)).toEqual([
      [false, '+ a = 2'],
      [true, '+ a = 1'],
    ]);
  });

  it('are not crowded out by a new package', async () => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    const index = await host.start();
    host.write('etc/a', 'a = 2\n');
    for (let at = 0; at < 50; at++) host.write(`etc/package/${at}.conf`, 'b = 1\n');
    const { changes, omitted } = await host.report(index);

    expect([changes.slice(0, 2).some(({ path }) => path === '/etc/a'), changes.length + omitted]).toEqual([true, 51]);
  });

  it.each(['index_roots', 'index_files'])(
    'are unknown, and not lost, if the script with %s times out',
    async (input) => {
      const host = createHost({ 'etc/a': 'a = 1\n' });
      const index = await host.start();
      host.write('etc/a', 'a = 2\n');
      host.failsOn = input;
      expect(await index.read()).toMatchObject({ ok: false });
      host.failsOn = null;
      expect((await host.report(index)).changes).toMatchObject([{ lines: ['- a = 1', '+ a = 2'] }]);
    },
  );

  it('keep only the latest versions of a file that keeps changing', async () => {
    const host = createHost({ 'etc/a': 'a = 0\n' });
    const index = await host.start();
    for (let at = 1; at <= LIMITS.versionsPerPath + 1; at++) {
      host.write('etc/a', `a = ${at}\n`);
      await index.keep();
    }
    expect((await host.report(index)).changes.at(-1).lines).toEqual(['- a = 1', '+ a = 2']);
  }, 60_000);
});

describe('the stored index', () => {
  it('lets two workers, and one that restarts, log each change once under the service that uses the file', async () => {
    const host = createHost({ 'etc/shop/a.conf': 'a = 1\n' });
    const [first, second] = [await host.start(), await host.start()];
    first.claim('web-1', { service: 'shop', files: [], folders: [host.at('etc/shop')] });
    await first.poll(Date.now());
    host.write('etc/shop/a.conf', 'a = 2\n');
    for (const index of [second, first]) await index.poll(Date.now());
    host.write('etc/shop/a.conf', 'a = 2\nb = 1\n');

    for (const index of [host.open(), first, second]) expect((await host.report(index)).changes).toHaveLength(2);
    expect(host.logged).toEqual(['a', 'b'].map((key) => `shop: /etc/shop/a.conf was edited: ${key}`));
  });

  it('is not changed by an on-demand investigation, or while the change log is down', async () => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    const index = await host.start();
    const before = host.readStored();
    host.write('etc/a', 'a = 2\n');
    host.isLogDown = true;
    for (const one of [host.open({ openLog: undefined }), index])
      expect((await host.report(one)).changes).toHaveLength(1);
    expect(host.readStored()).toBe(before);

    host.isLogDown = false;
    await index.poll(Date.now());
    expect(host.logged).toEqual(['host: /etc/a was edited: a']);
  });

  it.each(['keep', 'poll', 'read'])('drops an expired version at the next %s of an unchanged host', async (pass) => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    let aheadMs = 0;
    const now = () => Date.now() + aheadMs;
    const index = await host.start({ now });
    host.write('etc/a', 'a = 2\n');
    await index.poll(now());

    const isKept = [];
    for (aheadMs of [LIMITS.pastMs - 3_600_000, LIMITS.pastMs + 1_000]) {
      await index[pass](now());
      isKept.push(host.readStored().includes('a = 1'));
    }
    expect(isKept).toEqual([true, false]);
    expect(host.logged).toHaveLength(1);
  });

  it('warns once each time that the store begins to refuse it, and catches up afterwards', async () => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    const store = openIndexStore(openFolder(host.at('home')), 'here');
    const warnings: string[] = [];
    let isFull = false;
    const index = await host.start({
      store: { ...store, write: (files) => (isFull ? Promise.reject(new Error('ENOSPC')) : store.write(files)) },
      warn: (why) => warnings.push(why),
    });
    for (const line of ['a = 2', 'a = 3']) {
      isFull = true;
      host.write('etc/a', `${line}\n`);
      await index.poll(Date.now());
      await index.poll(Date.now());
      expect(warnings.splice(0)).toEqual([expect.stringMatching(/here.*ENOSPC/)]);
      expect(JSON.stringify(await host.report(index))).toContain(line);

      isFull = false;
      await index.poll(Date.now());
      expect(host.readStored()).toContain(line);
    }
  });

  it('starts again if it is deleted or damaged, and then has only the times of recent writes', async () => {
    const host = createHost({ 'etc/a': 'a = 1\n' });
    const index = await host.start();
    rmSync(host.stored);
    await index.keep();
    expect(host.readStored()).toContain('a = 1');
    writeFileSync(host.stored, 'damaged');
    host.listRead();

    expect(await host.report(host.open())).toMatchObject({ changes: [], written: [{ path: '/etc/a' }] });
    expect(host.listRead()).toEqual([]);
  });

  it('holds no secret, also after a restart, and still shows that one has changed', async () => {
    const secret = { 'etc/server.key': 'one two\n', 'etc/sasl_passwd': 'three four\n', 'etc/cookie': 'chocolate\n' };
    const host = createHost({
      ...secret,
      'etc/app.conf': `password = ${PASSWORD}\n`,
      'etc/big': 'a b\n'.repeat(40_000),
    });
    await host.start();
    expect(host.listRead().join()).not.toMatch(/server.key|sasl_passwd|big/);
    host.write('etc/job', `login bob ${PASSWORD} daily\n`);
    host.write('etc/server.key', 'five six\n');
    const index = host.open();

    expect((await host.report(index)).changes.map(({ path, lines }) => [path, lines]).sort()).toEqual([
      ['/etc/job', ['+ login bob [redacted] daily']],
      ['/etc/server.key', []],
    ]);
    expect(host.readStored()).not.toMatch(new RegExp(`${PASSWORD}|one two|three four|five six|chocolate`));
    expect(await host.open().listSecrets(await host.read(index), [host.at('etc')])).toContain(PASSWORD);
    expect(listWatched(await host.read(index), '/').files.map(({ kept }) => kept)).toEqual([
      'text',
      'large',
      'secret',
      'text',
      'secret',
      'secret',
    ]);
  });

  it('drops what new settings forbid, with its earlier versions, and takes that for no change', async () => {
    const host = createHost({
      'etc/own': 'first = 1\n',
      'etc/closed/a': 'second = 1\n',
      'etc/c[1].d/a': 'third = 1\n',
      'etc/open': 'a = 1\n',
    });
    chmodSync(host.at('etc/own'), 0o600);
    chmodSync(host.at('etc/closed'), 0o700);
    const index = await host.start();
    host.write('etc/own', 'first = 2\n');
    await index.keep();
    expect(host.readStored().match(/first|second|third/g)).toHaveLength(4);
    const strict = await host.start({ readAsRoot: false, excluded: [host.at('etc/c[1]*/')] });

    expect(host.readStored()).not.toMatch(/first|second|third/);
    expect(host.readStored()).toContain('a = 1');
    expect(await host.report(strict)).toMatchObject({
      changes: [{ path: '/etc/own', lines: [] }],
      gaps: ['/etc/c[1]* (excluded)'],
    });
    expect((await host.report(await host.start())).changes).toHaveLength(1);
    expect(host.readStored()).toMatch(/second/);
  });

  it.each([
    ['entries', 3],
    ['textBytes', 10],
  ])('says when it has reached its limit of %s', async (limit, value) => {
    const host = createHost({ 'etc/a': 'a = 1\n', 'etc/b': 'b = 1\n', 'etc/c': 'c = 1\n' });
    const usual = LIMITS[limit];
    const index = limit === 'entries' ? await host.start() : host.open();
    LIMITS[limit] = value;
    host.write('etc/a', 'a = 1\n');
    await index.keep().finally(() => Object.assign(LIMITS, { [limit]: usual }));

    expect(await host.report(index)).toMatchObject({ changes: [], gaps: [expect.stringContaining('limit')] });
  });
});

describe("a node's comparison", () => {
  async function breakZone(isOpen: boolean) {
    const host = createHost({ 'etc/zone': `smtp A 1\npassword = ${PASSWORD}\n` });
    const index = host.open();
    const node = {
      name: 'app',
      role: 'app',
      host: 'here',
      sudo: false,
      runner: { kind: 'unknown' },
      isUp: true,
      addresses: [],
    } as const;
    const sight = { findIndex: () => index, isOpen: () => isOpen, listOthers: async () => [] };
    const nodes = openComparedNodes({
      dir: host.at('home'),
      hosts: new Map([['here', host.host]]),
      nodes: [node],
      sight,
    });
    await nodes.takeSnapshots();
    host.write('etc/zone', `smtp A 2\npassword = ${PASSWORD}\n`);
    return { host, nodes, path: host.at('etc/zone') };
  }

  it("shows another program's file as a lead, which can be probed and restored", async () => {
    const { host, nodes, path } = await breakZone(true);
    const comparison = await nodes.compare('app', { isUp: true });
    const restoration = await nodes.open.planRestoration?.('app', path);
    const verdicts = [await nodes.checkFact('app', { kind: 'file', name: path })];
    host.write('etc/zone', `smtp A 1\npassword = ${PASSWORD}\n`);
    verdicts.push(await nodes.checkFact('app', { kind: 'file', name: path }));
    await nodes.close();

    expect(comparison.differences.map(({ name }) => name)).not.toContain(path);
    expect(nodes.subject.condenseResponse?.(buildFilesCall('app', '/'), JSON.stringify(comparison))).toMatch(
      /- smtp A 1\n +\+ smtp A 2/,
    );
    expect(restoration).toMatchObject({
      value: { remembered: 'previous', file: { pieces: ['smtp A 1', { start: 1 }] } },
    });
    expect(verdicts).toEqual(['differs', 'same']);
  }, 120_000);

  it('shows and restores none of it if the host also runs a private service', async () => {
    const { nodes, path } = await breakZone(false);
    const answers = [
      await nodes.compare('app', { isUp: true }),
      await nodes.open.observer.http(buildFilesCall('app', path)),
      await nodes.open.planRestoration?.('app', path),
    ];
    await nodes.close();

    expect(JSON.stringify(answers)).not.toContain('smtp A');
    expect(answers).toMatchObject([{ node: 'app' }, { status: null }, { ok: false }]);
  }, 120_000);
});

describe('a restricted file', () => {
  const write = (password: string, port = 389) => `port = ${port}\nsigner = ${password}\n`;

  function createRestricted(password = 'marmalade') {
    const host = createHost({ 'etc/ldap.conf': write(password) });
    chmodSync(host.at('etc/ldap.conf'), 0o600);
    return host;
  }

  it('shows that a password has changed, and stores neither', async () => {
    const host = createRestricted();
    const index = await host.start();
    host.write('etc/ldap.conf', write('otter', 636));

    const { changes } = await host.report(index);
    expect(changes[0].lines).toEqual([
      '- port = 389',
      '- signer = [redacted]',
      '+ port = 636',
      '+ signer = [redacted]',
    ]);
    expect(host.readStored()).not.toMatch(/marmalade|otter/);
  });

  it('has digests that differ from those of another instance', async () => {
    const hosts = [createRestricted(), createRestricted()];
    for (const host of hosts) await host.start();

    const [first, second] = hosts.map(
      (host) => /redacted\]\\u0000(\w+)\/(\w+)/.exec(host.readStored())?.slice(1) ?? [],
    );
    expect(new Set([...first, ...second]).size).toBe(4);
  });

  it('has the same text after a change of its mode, also for the next worker', async () => {
    const host = createRestricted();
    await host.start();
    for (const mode of [0o644, 0o600]) {
      chmodSync(host.at('etc/ldap.conf'), mode);
      await host.start();
      const { changes } = await host.report(await host.start());
      expect(changes.flatMap(({ lines }) => lines)).toEqual([]);
    }
    expect(host.readStored()).not.toContain('marmalade');
  });

  it('is filtered in the index of 0.6.0, which keeps its history', async () => {
    const host = createRestricted('otter');
    host.write('etc/defaults', '#OPTIONS=""\n');
    await host.start();
    const text = `${write('marmalade', 636)}password = ${PASSWORD}\n`;
    host.write('etc/ldap.conf', text);
    await host.start();
    const { files } = JSON.parse(host.readStored());
    const digest = createHash('sha256').update(`password = ${PASSWORD}`).digest('hex').slice(0, 4);
    files.current[host.at('etc/ldap.conf')].content.text = text.replace(PASSWORD, `[redacted]\0${digest}`);
    files.past[host.at('etc/ldap.conf')][0].version.content.text = write('otter');
    files.current[host.at('etc/defaults')].content = { kind: 'secret' };
    writeFileSync(host.stored, gzipSync(JSON.stringify({ format: 1, files })));

    const index = await host.start();
    expect(host.readStored()).not.toMatch(new RegExp(`marmalade|otter|u0000${digest}\\\\n`));
    expect(host.readStored()).toContain('#OPTIONS');
    host.write('etc/ldap.conf', text.replace('636', '637'));
    expect((await host.report(index)).changes.map(({ lines }) => lines.slice(0, 2))).toEqual([
      ['- port = 636', '+ port = 637'],
      ['- port = 389', '- signer = [redacted]'],
    ]);
  });
});

it('leaves out the paths that braces, brackets and `**` stand for', async () => {
  const names = ['a/x', 'b', 'c', 'app/1.conf', 'app/4.conf', 'app/[1-3].conf', 'own.conf', 'app/deep/own.conf'];
  const host = createHost(Object.fromEntries(names.map((name) => [`etc/${name}`, 'a = 1\n'])));
  const excluded = ['etc/{a,b}', 'etc/app/[1-3].conf', 'etc/**/own.conf'].map(host.at);
  const { current } = await host.read(await host.start({ excluded }));

  expect(names.filter((name) => current[host.at(`etc/${name}`)])).toEqual(['c', 'app/4.conf']);
});
