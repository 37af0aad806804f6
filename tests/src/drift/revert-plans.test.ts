import { describe, expect, it } from '@jest/globals';
import type { Comparison } from '../../../src/domain/drift/comparison.js';
import { type Notice, REPLACED_DATA } from '../../../src/domain/drift/comparison.js';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import { listSilentExitSuspects } from '../../../src/drift/rules/explain.js';
import { listErrors } from '../../../src/drift/snapshot/errors.js';
import { listNotices } from '../../../src/drift/snapshot/notices.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import { CONFIG, comparisonWith, DROP_IN, differs, edited, fatal, minutesAgo } from './comparisons.js';
import { diagnose, RESTART } from './diagnose.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const readNotices = (...record: string[]): readonly Notice[] => listNotices(new Records(`${record.join('\0')}\0`), []);

describe('many data files that the node cannot open', () => {
  const files = Array.from({ length: 20 }, (_, at) => `/data/app/db/${at}.dat`);
  const errors = [fatal('/data/app/db/7.dat: Permission denied')];

  it('have their owner restored in one step, although the error names only one', () => {
    const differences = files.map((path) => differs('owner', path, ['app:app', 'root:root']));
    expect(diagnose({ errors, differences })?.changes).toEqual([
      { kind: 'set-owner', path: '/data/app/db', owner: 'app:app', recursive: true },
      RESTART,
    ]);
  });

  it('become writable by their owner again', () => {
    const differences = files.map((path) => differs('mode', path, ['0644', '0444']));
    expect(diagnose({ errors, differences })?.changes).toEqual([
      { kind: 'set-mode', path: '/data/app/db/7.dat', mode: '0644' },
      { kind: 'grant-owner-access', path: '/data/app/db' },
      RESTART,
    ]);
  });
});

describe('a full volume', () => {
  const fill = (path: string, isNewAndClosed = true) =>
    differs('space', '/data', ['ok', 'full'], { filledBy: { path, isNewAndClosed } });

  it('is freed by moving away the new file that filled it', () => {
    expect(diagnose({ differences: [fill('/data/out.csv')] })?.changes).toEqual([
      { kind: 'move', path: '/data/out.csv' },
      RESTART,
    ]);
  });

  it.each([
    ['is old or open', [fill('/data/out.csv', false)]],
    ['may be data', [fill('/data/other/1.sst')]],
    ["contains the node's data", [fill('/data')]],
    [
      'is on a volume without the data',
      [fill('/data/out.csv'), differs('entry', '/data/app', ['directory', REPLACED_DATA])],
    ],
  ])('is left alone if what filled it %s', (_, differences) => {
    expect(diagnose({ errors: [fatal('/data/app: No space left')], differences })).toMatchObject({
      because: expect.stringContaining('filled by /data'),
      changes: undefined,
    });
  });
});

describe('a read-only data volume', () => {
  const readOnly = {
    errors: [fatal('/data/app/LOCK: Read-only file system')],
    differences: [differs('mount', '/data', [null, '/dev/sdb ext4 ro'])],
  };

  it('is remounted, and probed only for that option', () => {
    expect(diagnose(readOnly)).toMatchObject({ changes: [{ options: 'rw' }, RESTART], probe: { line: 'ro' } });
  });

  it('stays read-only after a disk error', () => {
    const notices = readNotices('out', 'disk errors', 'eth0: link down\nI/O error, dev sdb, sector 8');
    expect(diagnose({ ...readOnly, notices })).toMatchObject({
      advice: expect.stringContaining('sector 8'),
      changes: undefined,
    });
  });

  it('stays read-only if disk errors could not be read', () => {
    expect(diagnose({ ...readOnly, notChecked: [{ what: 'disk errors', why: 'denied' }] })).toMatchObject({
      changes: undefined,
    });
  });
});

it.each([
  ['/etc/motd', true],
  ['/etc/systemd/system/recovery.service', true],
  ['/etc/systemd/system/other.service', false],
  ['/etc/sysctl.d/net.conf', false],
])('a do-not-stop note in %s protects the unit that holds a lock: %s', (path, isProtected) => {
  const differences = [differs('lock', '/data/app/LOCK', ['unit app', 'unit recovery'])];
  const { changes } = diagnose({ differences, notices: readNotices('note', path, '# Do not stop this.') }) ?? {};
  expect(changes === undefined).toBe(isProtected);
});

it('moves away a directory that replaced a log file', () => {
  const differences = [differs('entry', '/srv/app/log/app.log', ['file', 'directory'])];
  expect(diagnose({ errors: [fatal('log/app.log: Is a directory')], differences })?.changes).toEqual([
    { kind: 'move', path: '/srv/app/log/app.log' },
    RESTART,
  ]);
});

describe('a configuration file that was deleted or replaced', () => {
  const inode = { type: 'symlink', number: '1', sizeBytes: 0, bornAtMs: 0, modifiedAtMs: 0, changedAtMs: 0 };
  const facts = { [`entry ${CONFIG}`]: 'file', [`owner ${CONFIG}`]: 'app:app', [`mode ${CONFIG}`]: '0644' };
  const replace = (text: string, kind: string, value: string | null) => {
    const baseline = buildBaseline(buildSnapshot({ files: { [CONFIG]: text }, facts }));
    const current = buildSnapshot({
      facts: { [`${kind} ${CONFIG}`]: value },
      inodes: value ? { [CONFIG]: inode } : {},
    });
    return diagnose({
      errors: [fatal(`cannot load ${CONFIG}`)],
      differences: listDifferences(buildContext({ baseline, current })),
    });
  };

  it('is restored in place of a broken link', () => {
    expect(replace('a = 1\n', 'entry', 'symlink to /gone')?.changes).toMatchObject([
      { kind: 'move' },
      { kind: 'create-file', content: 'a = 1\n' },
      RESTART,
    ]);
  });

  it('is restored even if it was empty', () => {
    expect(replace('', 'entry', null)?.changes).toMatchObject([{ kind: 'create-file', content: '' }, RESTART]);
  });

  it('is reported but not restored if it has become binary', () => {
    expect(replace('a = 1\n', 'program', '6 bytes')).toMatchObject({
      because: expect.stringContaining('binary'),
      changes: undefined,
    });
  });
});

it('moves a shared library back, although the loader does not name its directory', () => {
  const path = '/usr/lib/libz.so.1';
  const dependencies = { ...comparisonWith({}).dependencies, paths: [path] };
  const errors = [
    fatal(
      'app: error while loading shared libraries: libz.so.1: cannot open shared object file: No such file or directory',
    ),
  ];
  const differences = [differs('entry', path, ['file', null], { movedTo: `${path}.off` })];
  expect(diagnose({ dependencies, errors, differences })?.changes).toEqual([
    { kind: 'move', path: `${path}.off`, to: path },
    RESTART,
  ]);
});

describe('a setting that names a new path', () => {
  const differences = [edited(CONFIG, [], ['trace-log-dir = "/var/log/app"'])];

  it('is reverted if a permission error mentions what the path is used for', () => {
    const errors = [fatal('cannot create log directory: Permission denied')];
    expect(diagnose({ errors, differences })?.changes).toMatchObject([{ kind: 'edit-file', path: CONFIG }, RESTART]);
  });

  it.each(['cannot create data dir: Permission denied', 'cannot create log dir /opt/other: Permission denied'])(
    'is left alone after "%s"',
    (text) => {
      expect(diagnose({ errors: [fatal(text)], differences })?.changes ?? []).toEqual([]);
    },
  );
});

it.each([
  ['Dependency failed for app.service.', 'Requires=backup.mount'],
  ['Assertion failed for app.service.', 'AssertPathExists=/backup'],
])('blames the unit setting, not an earlier kill, if systemd logs "%s"', (message, setting) => {
  const records = new Records(`out\0journal\0${minutesAgo(1)} host-1 systemd[1]: ${message}\0`);
  const errors = listErrors(
    { records, snapshot: buildSnapshot(), report: { failure: 'killed by signal SIGKILL' }, clock: { offsetMs: 0 } },
    { sinceMs: 0, healthy: null, isFailing: true, secrets: [] },
  );
  expect(diagnose({ errors, differences: [edited(DROP_IN, [], [setting])] })?.changes).toMatchObject([
    { kind: 'edit-file', path: DROP_IN },
    RESTART,
  ]);
});

it('does not blame a new key file for an error about a missing file', () => {
  const path = '/srv/app/conf/app.key';
  const dependencies = { ...comparisonWith({}).dependencies, startFiles: [path] };
  const differences = [differs('file', path, [null, 'secret file, 65 bytes'])];
  expect(diagnose({ dependencies, differences, errors: [fatal('No such file or directory')] })).toBeNull();
});

describe('a volume that is filled by a deleted file', () => {
  const diagnoseFile = (path: string, heldBy: string, rest: Partial<Comparison> = {}) =>
    diagnose({
      ...rest,
      errors: [fatal('write /data/app/x: No space left on device')],
      differences: [
        differs('space', '/data', ['ok', 'full'], {
          filledBy: { path, heldBy, isDeleted: true, isNewAndClosed: false },
        }),
      ],
    });

  const PATH = '/srv/app/log/app.log';
  const holds = [{ kind: 'deleted-file', name: PATH, sizeMib: 900 }];
  const child = { pid: 12, program: 'tail', isHelper: true, holds };
  const main = { pid: 10, program: 'app', holds };
  const heldBy = (...own: readonly object[]) =>
    diagnoseFile(PATH, 'unit app', {
      process: 'running',
      processes: { main: 10, count: 2, own, gone: [], others: [] },
    });

  it('is freed by ending the one child that has the file open, without a restart', () => {
    expect(heldBy(child)?.changes).toEqual([{ kind: 'signal-process', pid: 12, program: 'tail', signal: 'TERM' }]);
  });

  it.each(['/data/app/segment', '/data/other/main.db'])('is left to a person if the child holds data in %s', (name) => {
    const processes = { own: [{ ...child, holds: [{ ...holds[0], name }] }], gone: [], others: [] };
    expect(diagnoseFile(name, 'unit app', { processes })).toMatchObject({ changes: undefined });
  });

  it('is left to a person if the server itself has the file open', () => {
    expect([heldBy(main), heldBy(main, child)]).toMatchObject([{ changes: undefined }, { changes: undefined }]);
  });

  it.each([
    ['/data/agent.log', 'unit agent'],
    ['/data/other/main.db', 'unit other'],
    ['/data/app/segment', 'unit app'],
    ['/data/agent.log', 'program less'],
  ])('is not freed automatically if the file is %s, held open by %s', (path, heldBy) => {
    expect(diagnoseFile(path, heldBy)).toMatchObject({ because: expect.stringContaining(heldBy), changes: undefined });
  });
});

describe('several changed attributes of one path', () => {
  const owner = (isAccessLost: boolean) => differs('owner', CONFIG, ['app:app', 'root:root'], { isAccessLost });
  const mode = (isAccessLost: boolean) => differs('mode', CONFIG, ['0640', '0200'], { isAccessLost });
  const SET_OWNER = { kind: 'set-owner', path: CONFIG, owner: 'app:app', recursive: false };
  const SET_MODE = { kind: 'set-mode', path: CONFIG, mode: '0640' };
  const errors = [fatal(`cannot open ${CONFIG}: Permission denied`)];

  it.each([
    [true, false],
    [false, true],
    [true, true],
  ])('are all restored, the owner first (access lost by mode: %s, by owner: %s)', (byMode, byOwner) => {
    expect(diagnose({ errors, differences: [mode(byMode), owner(byOwner)] })?.changes).toEqual([
      SET_OWNER,
      SET_MODE,
      RESTART,
    ]);
  });

  it('have a new flag cleared first, and a lost flag set last', () => {
    const differences = [mode(true), owner(false), differs('attribute', CONFIG, ['a', 'i'])];

    expect(diagnose({ errors, differences })?.changes).toEqual([
      { kind: 'set-attribute', path: CONFIG, attribute: 'i', on: false },
      SET_OWNER,
      SET_MODE,
      { kind: 'set-attribute', path: CONFIG, attribute: 'a', on: true },
      RESTART,
    ]);
  });

  it('include an owner that is listed only for the directory above', () => {
    const tree = differs('owner', '/srv/app/conf', ['app:app', 'app:root'], { descendants: 1, isAccessLost: false });

    expect(diagnose({ errors, differences: [mode(true), tree] })?.changes).toEqual([
      { ...SET_OWNER, path: '/srv/app/conf', recursive: true },
      SET_MODE,
      RESTART,
    ]);
  });

  it('count as one change if the process exits without a message', () => {
    const comparison = comparisonWith({
      errors: [fatal('exited with status 1')],
      differences: [mode(true), owner(true)],
    });

    expect(listSilentExitSuspects(comparison).map((suspect) => suspect.length)).toEqual([2]);
  });
});
