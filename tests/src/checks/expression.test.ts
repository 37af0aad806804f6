import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { evaluateOverTime, loadChecks } from './fixtures.js';

const DATA = {
  used: 7,
  max: 2,
  code: '200',
  health: 'true',
  name: 'web',
  none: null,
  size: '1.5GiB',
  wait: '1h30m0s',
  since: '2029-12-31T23:00:00Z',
  'flow-control': { enable: true },
  items: [{ ms: 5 }, { ms: 50 }],
  reply: ['maxmemory', '100'],
  status: 'Active connections: 291',
};
const METRICS = `# TYPE disk gauge
disk{type="free",dev="a"} 10
disk{dev="b",type="free"} 90
disk{type="total",dev="a"} 1e2 1700000000
busy{dev="a"} 1
busy{dev="b"} 8
limit{dev="a"} 2
limit{dev="b"} 10 # {trace="x"} 3
odd{path="a \\"b\\", {c}",} +Inf
fds 12`;

async function evaluate(when: string, responses: Record<string, unknown> = { data: DATA, m: METRICS }) {
  const [results] = await evaluateOverTime({ when, scope: 'node' }, [[0, { a: responses }]]);
  return results?.a;
}

describe('an expression', () => {
  it.each([
    'data.used / data.max == 3.5 && 7 / 2 == 3.5 && data.used % 2 == 1 && -data.used < 0',
    'size(data.items) * 1.5 + 1 == 4 && data.items[1].ms == 50 && data.items[size(data.items) - 1].ms == 50',
    'data.code == 200 && data.code > 199 && data.health == true && data.code in [200, 204]',
    "data.flow_control.enable && data['flow-control'].enable && 'flow-control' in data",
    'data.none == null && data.name != null && (data.used > 1 ? 1 : 0.5) == 1',
    "bytes(data.size) == 1536 * bytes('1mb') && seconds(data.wait) == 5400 && age(data.since) == 3600",
    'data.items.exists(i, i.ms > 10) && sum(data.items.map(i, i.ms)) == 55 && data.items.filter(i, i.ms > 99).size() == 0',
    "data.name.matches('^w.b$') && data.name.startsWith('w') && data.status.extract(r'ions: (\\d+)') > 290",
    'pairs(data.reply).maxmemory == 100 && pairs("a=1 b=2").b == 2 && size(distinct([1, 1, 2])) == 2',
    'has(data.used) && !has(data.nope.deeper) && coalesce(m.nope, 3) == 3 && coalesce(data.none, 1) == 1',
    "node.name == 'a' && status(data) == 200 && up(data) && text(m).contains('fds')",
    'm.fds == 12 && m.disk > 95 && !(m.disk > 100) && m.odd > 1e300',
    `sum(m.disk.where('type="free"')) == 100 && max(m.disk.where('{type!="total", dev=~"a|c"}')) == 10`,
    `m.disk.where('type="free",dev="a"') / m.disk.where('type="total"') == 0.1`,
    "max(m.busy / m.limit) == 0.8 && m.busy.exists(s, s.labels.dev == 'b' && s.value == 8) && avg(m.limit) == 6",
    `has(m.odd.where('path="a \\\\"b\\\\", {c}"'))`,
    'data.nope > 1 || data.used > 1',
  ])('is true: %s', async (when) => {
    expect(await evaluate(when)).toMatchObject({ verdict: 'failing' });
  });

  it.each(['0 / 0 > 1 || 0 / 0 <= 1 || 0 / 0 != 1', 'data.nope > 1 && data.used > 100'])(
    'is false: %s',
    async (when) => {
      expect(await evaluate(when)).toMatchObject({ verdict: 'passing' });
    },
  );

  it.each([
    ['data.usde > 1', 'Did you mean `used`?'],
    ['!(m.nope > 1)', 'm has no `nope`'],
    [`sum(m.disk.where('type="x"')) == 0`, 'no series matches'],
    ['data.name == 5', 'expected a number'],
    ['data.name != true', 'cannot compare'],
    ['data.used', 'not true or false'],
    ['double(m.disk) > 1', '3 series'],
    ['data.constructor == 1 || data.__proto__ == 1', 'data has no'],
    ["age('2030-01-01 10:00:00') > data.used", 'age() expected'],
  ])('is unknown: %s', async (when, reason) => {
    expect(await evaluate(when)).toMatchObject({ verdict: 'unknown', details: expect.stringContaining(reason) });
  });

  it('does not mistake a failed read or an error page for an absent value', async () => {
    for (const data of [null, { $status: 500, $body: { error: 'oops' } }]) {
      expect(await evaluate('coalesce(data.errors, 0) > 0', { data })).toMatchObject({ verdict: 'unknown' });
      expect(await evaluate('!up(data)', { data })).toMatchObject({ verdict: 'failing' });
    }
    expect(await evaluate('has(m.fds)', { m: '<html>Log in</html>' })).toMatchObject({ verdict: 'unknown' });
  });

  it('reads the JSON fields of an error response', async () => {
    const data = { $status: 503, $body: { health: 'false' } };
    expect(await evaluate('data.health == false && status(data) == 503', { data })).toMatchObject({
      verdict: 'failing',
    });
  });

  it.each([
    'data.exists(a, data.exists(b, data.exists(c, a + b + c < 0)))',
    `size(['x']${'.map(s, s + s + s + s + s + s + s + s)'.repeat(15)}) > data[0]`,
    `size([1]${'.map(l, [l, l, l, l, l, l, l, l])'.repeat(15)}) > data[0]`,
  ])('stops at the step limit: %s', async (when) => {
    const data = Array.from({ length: 2_000 }, (_, index) => index);
    expect(await evaluate(when, { data })).toMatchObject({
      verdict: 'unknown',
      details: expect.stringContaining('operations to evaluate'),
    });
  });

  it('matches a pattern that would make a backtracking engine hang', async () => {
    expect(await evaluate("data.matches('^(a+)+$')", { data: `${'a'.repeat(200)}!` })).toMatchObject({
      verdict: 'passing',
    });
  });

  it('survives a response that is nested too deeply to process', async () => {
    const data = `${'['.repeat(50_000)}${']'.repeat(50_000)}`;
    expect(await evaluate("changes(data, '1m') > 0 || data == 1", { data })).toMatchObject({ verdict: 'unknown' });
  });

  it('shows the compared values by default, without secrets', async () => {
    const data = { password: 'hunter2', dsn: 'postgres://app:s3cr3t-value@db/app', used: 7 };
    const result = await evaluate("data.used > 5 && data.password != '' && data.dsn != ''", { data });
    expect(result?.details).toContain('data.used = 7');
    expect(result?.details).not.toMatch(/hunter2|s3cr3t/);
  });

  it('labels each displayed value with its original expression text', async () => {
    const result = await evaluate("(data.used + 1) * (data.max) > 1 && data['name'] != ')'");
    expect(result?.details).toBe(`(data.used + 1) * (data.max) = 16, data['name'] = "web"`);
  });

  it('either compiles or is reported as a mistake, whatever it contains', async () => {
    const token = fc.constantFrom(
      ...'data m node params . . ( ) ( ) [ ] { } , : ? ! - + == < && in 1 1.5 1e999 0x1F 1u b"x" "\\n" \'1m\' null true x rate has where map nodes size _frame _run'.split(
        ' ',
      ),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(token, { minLength: 1, maxLength: 7 }), async (tokens) => {
        const checks = [{ id: 'it', when: tokens.join(' ') }];
        const set = await loadChecks(JSON.stringify({ sources: { data: { tcp: '{{address}}' } }, checks }));
        expect(set.checks.length + set.mistakes.length).toBe(1);
      }),
      { numRuns: 400 },
    );
  });
});
