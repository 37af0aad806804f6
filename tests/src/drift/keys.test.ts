import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { parse as parseYaml, stringify as toYaml } from 'yaml';
import type { TextEdit } from '../../../src/domain/changes/change.js';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import type { CompareContext } from '../../../src/drift/compare/healthy-value.js';
import { renderComparison } from '../../../src/drift/compare/render.js';
import { comparisonWith, fatal } from './comparisons.js';
import { diagnose } from './diagnose.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const toPath = (name: string) => `/srv/app/conf/${name}`;

function compare(name: string, healthy: string, current: string, rest: Partial<CompareContext> = {}) {
  const build = (text: string) => buildSnapshot({ files: { [toPath(name)]: text } });
  const unredacted = new Map([[toPath(name), current]]);
  return listDifferences(
    buildContext({ current: build(current), baseline: buildBaseline(build(healthy)), unredacted, ...rest }),
  );
}

function applyEdits(text: string, edits: readonly (TextEdit | undefined)[]): string {
  let result = `\n${text.replace(/(?<=[^\n])$/, '\n')}`;
  for (const edit of edits) {
    if (!edit) throw new Error('there is no revert');
    const added = edit.new === '' ? '' : `${edit.new}\n`;
    if (edit.old === '') result += added;
    else {
      const parts = result.split(`\n${edit.old}\n`);
      expect(parts).toHaveLength(2);
      result = parts.join(`\n${added}`);
    }
  }
  return result.slice(1);
}

/** Returns the file after the rules have repaired it, or `null` if they propose no edit. */
function repair(name: string, healthy: string, current: string, error: string) {
  const changes = diagnose({ errors: [fatal(error)], differences: compare(name, healthy, current) })?.changes;
  const edits = changes?.flatMap((change) => ('edits' in change ? change.edits : []));
  return edits ? applyEdits(current, edits) : null;
}

const render = (differences: ReturnType<typeof compare>) =>
  renderComparison(
    { ...comparisonWith({}), differences },
    { errors: 1, differences: 9, linesPerFile: 9, lineLength: 300 },
  ).differences.join('\n');

it('shows a changed line with its spacing, which an edit has to repeat', () => {
  const text = render(compare('site.conf', 'server {\n\tport   80;\n}\n', 'server {\n\tport   81;\n}\n'));
  expect(text).toContain('+ \tport   81;');
});

it('shows a one-word edit of a long line as that word', () => {
  const flags = Array.from({ length: 30 }, (_, n) => `--flag-${n} on`).join(' ');
  const script = (address: string) => `exec server ${flags} --addr ${address} ${flags}\n`;
  expect(render(compare('run.sh', script('10.0.0.1'), script('127.0.0.1')))).toContain(
    '- … on --addr 10.0.0.1 --flag-0 on …\n   + … on --addr 127.0.0.1 --flag-0 on …',
  );
});

describe('a file that was only rewritten', () => {
  it.each([
    ['a.json', '{\n  "b": 1,\n  "a": {"y": [1, 2], "x": "é"}\n}', '{"a":{"x":"\\u00e9","y":[1,2]},"b":1.0}'],
    ['a.json', '{"a": 1, "b": 2}', '\uFEFF{\r\n\t"b": 2,\r\n\t"a": 1\r\n}\r\n'],
    ['settings', '{"a": 1, "b": 2}', '{"b": 2, "a": 1}'],
    ['a.json', '{\n "password": "correct-horse",\n "a": 1\n}', '{\n    "a": 1,\n    "password": "correct-horse"\n}'],
    ['a.yaml', 'a:\n  - x\n  - y\n# why\nb: {c: "d"}\n', "---\nb:\n    c: 'd'\na: [x, y]\n"],
    ['a.yaml', 'a: 1\nb: 2\n---\nc: 3\nd: 4\n', 'b: 2\na: 1\n---\nd: 4\nc: 3\n'],
    ['a.yaml', 'a: &d {x: 1}\nb:\n  <<: *d\n  y: 2\nc: *d\n', 'a: {x: 1}\nb: {y: 2, x: 1}\nc: {x: 1}\n'],
    ['a.yaml', 'db:\n  password: correct-horse\n  a: 1\n', 'db:\n    a: 1\n    password: "correct-horse"\n'],
    ['a.toml', '[a]\nx = 1_000\n[a.b]\ny = "z"\n', "a = { b.y = 'z', x = 1000 }\n"],
    ['a.toml', '[[s]]\nx = 1\ny = 2\n[[s]]\nx = 3\n', 's = [{ y = 2, x = 1 }, { x = 3 }]\n'],
    ['a.ini', '[a]\nx=1\ny=b\n[c]\nz=3\n', '[c]\r\nz = 3\r\n\r\n[a]\r\n; why\r\n  y = "b"\r\nx = 1\r\n'],
    ['a.service', '[Service]\nUser=a\nExecStart=/a -b\n', '[Service]\nExecStart=/a \\\n   -b\nUser=a\n'],
  ])('has no difference: %s %j', (name, healthy, current) => {
    expect(compare(name, healthy, current)).toEqual([]);
  });
});

describe('a file with one changed setting', () => {
  it.each([
    ['a.json', '{"a":{"b":1},"c":2}', '{"c":2,"a":{"b":9}}', ['a.b'], '{"c":2,"a":{"b":1}}'],
    ['a.json', '{"id":9007199254740992}', '{"id":9007199254740993}', ['id'], '{"id":9007199254740992}'],
    ['a.json', '{"a":1}', '{"a":"1"}', ['a'], '{"a":1}'],
    ['a.json', '{"a":1}', '{\n  "a": 1,\n  "b": 2\n}', ['b'], '{\n  "a": 1\n}'],
    ['a.json', '{"a":1,"b":2}', '{\r\n  "a": 1\r\n}', ['b'], '{\r\n  "a": 1,\r\n  "b":2\r\n}'],
    ['a.json', '{"a":1}', '{"a":1,"a":2}', ['a'], '{"a":1}'],
    ['a.json', '{"a":{"b":1}}', '{"a":{}}', ['a.b'], '{"a":{"b":1}}'],
    ['a.json', '{"a":[1,2]}', '{"a":[2,1]}', ['a'], '{"a":[1,2]}'],
    ['a.json', '{"s":[{"h":1},{"h":2}]}', '{"s":[{"h":1},{"h":3}]}', ['s[1].h'], '{"s":[{"h":1},{"h":2}]}'],
    ['a.json', '{"workers":4,"z":1}', '{"z":1,"wrokers":4}', ['wrokers', 'workers'], '{"z":1,"workers":4}'],
    ['a.yaml', 'a:\n  b: [1]\n  c:\n    d: 2\n', 'a:\n    b: [1]\n', ['a.c'], 'a:\n    b: [1]\n    c:\n      d: 2'],
    ['a.yaml', 'a:\n  b: 1\n  c: 2\n', 'a:\n  b: 1\nc: 2\n', ['a.c', 'c'], 'a:\n  b: 1\n  c: 2'],
    ['a.yaml', 'a:\n  b: 1\n', 'a:\nb: 1\n', ['a', 'b'], 'a:\n  b: 1'],
    ['a.yaml', 'a: 1\n---\na: 2\n', 'a: 1\n---\na: 3 # new\n', ['[1].a'], 'a: 1\n---\na: 2 # new'],
    ['a.yaml', 'a: &d {x: 1}\nb: *d\n', 'a: &d {x: 2}\nb: *d\n', ['a.x'], 'a: &d {x: 1}\nb: *d'],
    ['a.yaml', 'a: "no"\n', 'a: no\n', ['a'], 'a: "no"'],
    ['a.yaml', 'a:\n- x\n- y\n', 'a:\n  - x\n  - z\n  - y\n', ['a[1]'], 'a:\n  - x\n  - y'],
    ['a.toml', '[a]\nx = 1\n[b]\nx = 1\n', '[b]\nx = 2\n[a]\nx = 1\n', ['b.x'], '[b]\nx = 1\n[a]\nx = 1'],
    ['a.toml', 'x = 9223372036854775807', 'x = 9223372036854775806', ['x'], 'x = 9223372036854775807'],
    ['a.toml', 'x = 1\n', 'x = 1\n[a.b]\ny = 2\nz = 3\n', ['a.b'], 'x = 1'],
    ['a.toml', '[a]\nx = 1\n[b]\ny = 2\n', '[a]\nx = 1\ny = 2\n', ['a.y', 'b'], '[a]\nx = 1\n[b]\ny = 2'],
    ['a.toml', 'x = 1\n[a]\ny = 2\n', '', ['x', 'a'], 'x = 1\n[a]\ny = 2'],
    ['a.toml', 'x = 1\n[a]\ny = 2\n', 'a = 3\nx = 1\n', ['a'], 'x = 1\n[a]\ny = 2'],
    ['a.cnf', '[d]\nfast\nx=1\n', '[d]\nx = 1\n', ['d.fast'], '[d]\nfast\nx = 1'],
    ['a.service', '[S]\nPre=/a\nPre=/b\n', '[S]\nPre=/b\nPre=/a\n', ['S.Pre'], '[S]\nPre=/a\nPre=/b'],
    ['a.service', '[S]\nRun=\nRun=/b\n', '[S]\nRun=/b\n', ['S.Run'], '[S]\nRun=\nRun=/b'],
    ['a.service', '[S]\nUser=a\n', '[S]\nUser="a"\n', ['S.User'], '[S]\nUser=a'],
  ])('shows and reverts only that key: %s %j to %j', (name, healthy, current, keys, restored) => {
    const hunks = compare(name, healthy, current)[0]?.hunks ?? [];

    expect(hunks.map((hunk) => hunk.keys?.toSorted())).toEqual([keys.toSorted()]);
    expect(applyEdits(current, [hunks[0]?.revert])).toBe(`${restored}\n`);
  });

  const name = fc.constantFrom('alpha', 'beta', 'gamma', 'delta', 'port', 'x-y');
  const { table } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.oneof(fc.nat(999), fc.boolean(), fc.constantFrom('a', 'b c', '1', '#', 'x\ny')),
      fc.array(tie('value'), { maxLength: 3 }),
      tie('table'),
    ),
    table: fc.dictionary(name, tie('value'), { maxKeys: 4, noNullPrototype: true }),
  }));
  const reverse = (_: unknown, value: unknown) =>
    value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value;

  it.each([
    ['a.json', (data: unknown, indent: number) => JSON.stringify(data, indent === 4 ? reverse : undefined, indent)],
    ['a.yaml', (data: unknown, indent: number) => toYaml(data, { indent: indent || 3, sortMapEntries: indent === 4 })],
  ])('is restored in any layout of %s, and an unrelated new key is kept', (file, write) => {
    const indent = fc.constantFrom(0, 2, 4);
    const edit = fc.record({ key: name, value: fc.constantFrom(undefined, 'wrong', { nested: 'wrong' }) });
    fc.assert(
      fc.property(table, edit, indent, indent, (inner, { key, value }, from, to) => {
        const healthy = { top: { kept: 1, ...inner }, last: 1 };
        const current = write({ top: { ...healthy.top, [key]: value }, last: 1, unrelated: 'valid' }, to);
        const hunks = compare(file, write(healthy, from), current)[0]?.hunks ?? [];
        const own = hunks.filter(({ keys }) => keys?.join() !== 'unrelated');
        fc.pre(own.length === 1);

        expect(hunks).toHaveLength(2);
        expect(own[0]?.keys?.every((path) => path.startsWith(`top.${key}`))).toBe(true);
        expect(parseYaml(applyEdits(current, [own[0]?.revert]))).toEqual({ ...healthy, unrelated: 'valid' });
      }),
      { seed: 61, numRuns: 150 },
    );
  });
});

describe('the rules', () => {
  const healthy = '{\n  "listen": 8080,\n  "pool_size": 4,\n  "workers": 2,\n  "cache_dir": "/var/cache"\n}';

  it.each([0, 2])('revert only the key that the error names in JSON that was sorted and indented by %i', (indent) => {
    const write = (size: number) =>
      JSON.stringify(
        { cache_dir: '/var/cache', keep_days: 14, listen: 8080, pool_size: size, workers: 3 },
        null,
        indent,
      );

    expect(repair('a.json', healthy, write(0), 'invalid pool_size')).toBe(`${write(4)}\n`);
  });

  it('blame nothing in a file whose keys were only sorted, even if the error names one', () => {
    const sorted = '{\n  "cache_dir": "/var/cache",\n  "listen": 8080,\n  "pool_size": 4,\n  "workers": 2\n}';

    expect(diagnose({ errors: [fatal('bad cache_dir')], differences: compare('a.json', healthy, sorted) })).toBeNull();
  });

  it('verify a repair by its key if another edit stays', () => {
    const differences = compare('a.toml', '[a]\nx = 1\n[b]\ny = 1\n', '[a]\nx = 2\n[b]\ny = 2\n');

    expect(diagnose({ errors: [fatal(`${toPath('a.toml')}:2`)], differences })?.probe).toMatchObject({ line: 'a.x' });
  });

  it('propose nothing if two blamed keys share a line', () => {
    expect(repair('a.json', '{"a_b":1,"c_d":1}', '{"a_b":2,"c_d":2}', 'a_b exceeds c_d')).toBeNull();
  });

  it.each(['# Do not remove\npool-size = 0\n', '# Removed on purpose\n'])(
    'leave a key alone if a new comment asks for that: %j',
    (current) => {
      const differences = compare('a.toml', 'pool-size = 4\n', current);

      expect(diagnose({ errors: [fatal('bad pool-size')], differences })).toMatchObject({
        advice: expect.stringContaining('deliberate'),
        changes: undefined,
      });
    },
  );

  it('do not delete a line that only moved in a file that is compared by line', () => {
    const [before, after] = ['pool-size 4\na 1\nb 2\n', 'a 1\nb 2\npool-size 4\n'];

    const errors = [fatal(`${toPath('a.conf')}:3: bad directive`)];

    expect(diagnose({ errors, differences: compare('a.conf', before, after) })).toMatchObject({
      because: expect.stringContaining('was moved'),
      changes: undefined,
    });
  });
});

describe('a file that no longer parses', () => {
  it.each([
    ['a.json', '{\n"a": 1,\n"b": 2\n}', '{\n"a": 1\n"b": 2\n}', 'JSON', 3],
    ['a.json', '{"a": 1}', '', 'JSON', 1],
    ['a.yaml', 'a:\n  b: 1\n', 'a:\n\tb: 1\n', 'YAML', 2],
    ['a.toml', 'a = 1\n', 'a = 1\na = 2\n', 'TOML', 2],
    ['a.ini', '[a]\nb = 1\n', '[a\nb = 1\n', 'INI', 1],
  ])('is reported with the line, and compared by line: %s %j to %j', (name, healthy, current, format, line) => {
    const differences = compare(name, healthy, current);

    expect(differences).toMatchObject([{ syntaxError: { format, line } }]);
    expect(render(differences)).toContain(`does not parse as ${format} at line ${line}`);
    expect(applyEdits(current, differences[0]?.hunks?.map(({ revert }) => revert) ?? []).trim()).toBe(healthy.trim());
  });

  it('is not claimed for a file that never parsed, or that is nested too deeply to parse', () => {
    const differences = [
      ...compare('a.json', '// why\n{"a": 1}', '// why\n{"a": 2}'),
      ...compare('a.json', '{}', '['.repeat(50_000) + ']'.repeat(50_000)),
    ];

    expect(differences.map(({ syntaxError, hunks }) => [syntaxError, hunks?.length])).toEqual([
      [undefined, 1],
      [undefined, 1],
    ]);
  });

  it('includes a new byte order mark while the process is failing', () => {
    const [difference] = compare('a.json', '{"a":1}', '\uFEFF{"a":1}', { isFailing: true });

    expect(difference?.hunks).toMatchObject([{ revert: { old: '\uFEFF{"a":1}', new: '{"a":1}' } }]);
  });
});

describe('a changed password', () => {
  it.each([
    ['redis.conf', 'requirepass SECRET\n', 'requirepass SECRET\n'],
    ['a.conf', "primary_conninfo = 'host=a password=SECRET'\n", "primary_conninfo = 'host=a password=SECRET'\n"],
    ['a.json', '{\n"password": "SECRET",\n"a": 1\n}', '{"a":1,"password":"SECRET"}'],
    ['a.yaml', 'a: 1\npassword: SECRET\n', 'password: "SECRET"\na: 1\n'],
    ['a.toml', 'password = "SECRET"\n', 'password = "SECRET"\n'],
  ])('in %s is reported as a redacted value, and is neither shown nor reverted', (name, healthy, current) => {
    const differences = compare(
      name,
      healthy.replace('SECRET', 'correct-horse'),
      current.replace('SECRET', 'battery-staple'),
    );

    expect(render(differences)).toContain('a redacted value changed');
    expect(render(differences)).not.toContain('only raised limits');
    expect(JSON.stringify(differences)).not.toMatch(/horse|staple|revert/);
  });

  it('is not claimed if its key only moved, or its line only lost a comma', () => {
    const differences = [
      ...compare('a.yaml', 'a:\n  b: 1\n  password: correct-horse\n', 'a:\n  b: 1\npassword: correct-horse\n'),
      ...compare('a.json', '{\n"password": "correct-horse",\n"a": 1\n}', '{\n"password": "correct-horse"\n"a": 1\n}'),
    ];

    expect(differences).toHaveLength(2);
    expect(render(differences)).not.toContain('a redacted value changed');
  });

  it('is named as the cause if the error is about it, and left to a person', () => {
    const differences = compare('a.conf', 'auth-token correct-horse\n', 'auth-token battery-staple\n');

    expect(diagnose({ errors: [fatal('bad auth-token')], differences })).toMatchObject({
      because: expect.stringMatching(/^a redacted value changed in .*a\.conf/),
      changes: undefined,
    });
  });

  it('is noticed if two keys swapped their passwords', () => {
    const write = (a: string, b: string) => `a:\n  password: ${a}\nb:\n  password: ${b}\n`;
    const [difference] = compare(
      'a.yaml',
      write('correct-horse', 'battery-staple'),
      write('battery-staple', 'correct-horse'),
    );

    expect(difference?.hunks?.map(({ keys }) => keys)).toEqual([['a.password'], ['b.password']]);
  });

  it('does not stop the revert of another key, unless they share a line', () => {
    const write = (size: number, indent: number) =>
      JSON.stringify({ pool_size: size, password: 'correct-horse' }, null, indent);

    expect(repair('a.json', write(4, 0), write(0, 2), 'invalid pool_size')).toBe(`${write(4, 2)}\n`);
    expect(repair('a.json', write(4, 2), write(0, 0), 'invalid pool_size')).toBeNull();
  });
});

it('compares a node with peers by key, and ignores keys on which they disagree', () => {
  const build = (text: string) => buildSnapshot({ files: { '/a.json': text } });
  const peers = ['{"id": 2, "size": 4}', '{\n"size": 4,\n"id": 3\n}'].map((text) => buildBaseline(build(text)));
  const compareWithPeers = (text: string) => listDifferences(buildContext({ current: build(text), peers }));

  expect(compareWithPeers('{"size":4,"id":1}')).toEqual([]);
  expect(compareWithPeers('{"size":0,"id":1}')).toMatchObject([
    { basis: 'peers', hunks: [{ keys: ['size'], revert: { new: '{"size":4,"id":1}' } }] },
  ]);
});
