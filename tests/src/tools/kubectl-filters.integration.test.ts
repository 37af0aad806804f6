import { execFileSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import { type Chunks, filterText } from '../../../src/tools/kubernetes/output.js';
import { parseKubectl } from '../../../src/tools/kubernetes/parse.js';

function pipe(chunks: Chunks, filters: string, { secrets = [] as string[], maxChars = 100_000 } = {}) {
  const parsed = parseKubectl(`logs web | ${filters}`);
  if (!parsed.ok) throw new Error(parsed.why);
  return filterText(chunks, { filters: parsed.value[0]?.filters ?? [], secrets, maxChars });
}

const TABLE = `NAME   READY STATUS    RESTARTS SIZE
web-1  1/1   Running   0        2G
web-10 0/1   Error     12       300M
web-2  1/1   Running   3        1K
db-0   1/1   Running   0        5M
db-0   1/1   Running   0        5M
job    0/1   Completed 0        (a|b)
`;

it.each([
  'grep -v Running',
  "grep -in 'error\\|completed'",
  "grep '(a|b)'",
  'grep -wE "web-(1|2)"',
  'grep -F -e 0/1 -e 1K',
  'grep -A1 -n 0/1',
  'grep -B2 -m1 db',
  "grep -o '[[:digit:]][GM]'",
  'grep -c web',
  'head -3 | tail -n 2',
  'tail -n +6',
  'wc -l',
  'sort -k4 -rn',
  'sort -k5,5h',
  'sort -uV',
  "awk '{print $3}' | sort | uniq -c | sort -rn",
  `awk 'NR>1 && $4 > 2 || /job/ {print $1 ":" $4, $NF}'`,
  `awk '$3 !~ /Run/'`,
  "awk -F/ '!/NAME/{print $2}'",
  "tr -s ' ' | cut -d ' ' -f 1,3-",
  'cut -c1-3 | uniq -d',
  "sed -n '/web-10/,/db/p'",
  'sed 1,2d',
  "sed -E 's/ +/,/g'",
])("runs `%s` as the system's programs do", async (filters) => {
  const expected = execFileSync('sh', ['-c', filters], { input: TABLE, env: { ...process.env, LC_ALL: 'C' } });
  expect(`${(await pipe([TABLE], filters)).text}\n`).toBe(expected.toString());
});

describe('jq', () => {
  const PODS = '{"items": [{"name": "web", "token": "zzz-top-9"}]}';

  it('sees masked text', async () => {
    expect((await pipe([PODS], "jq -r '.items[] | [.name, .token[:3]] | @tsv'")).text).toBe('web\t[re');
  });

  it("has none of Medic's environment", async () => {
    expect((await pipe([PODS], 'jq -r env.PATH')).text).not.toBe(process.env.PATH);
  });

  it('reports a mistake in the program', async () => {
    await expect(pipe([PODS], "jq '.items['")).rejects.toThrow('syntax error');
  });
});

describe('a search', () => {
  const ROUTINE = 'GET /basket 200 in 3 ms\n';
  const BODY = 'MIIEowIBAAKCAQEAx7QzzzterZk2MIIEowIBAAKCAQEAx7QzzzterZk2abcdefgh\n';

  it.each([
    ['a named password', 'password=zzz-top-9\n'],
    ['a value that Medic knows', 'logging in with zzzebra-crossing\n'],
    ['a known value of several lines', 'first-half\nzzz-half\n'],
    ['a private key', `-----BEGIN RSA PRIVATE KEY-----\n${BODY.repeat(20)}-----END RSA PRIVATE KEY-----\n`],
  ])('cannot find a part of %s, wherever a batch ends', async (_, secret) => {
    const secrets = ['zzzebra-crossing', 'first-half\nzzz-half'];
    for (const lines of [0, 2_700, 2_729, 2_730, 2_731]) {
      const text = ROUTINE.repeat(lines) + secret + ROUTINE.repeat(10);
      expect(await pipe(text.match(/.{1,1000}/gs) ?? [], 'grep zzz', { secrets })).toMatchObject({
        isUnmatched: true,
        gaps: [],
      });
    }
  });

  it('stops reading once it has enough', async () => {
    function* endless() {
      for (;;) yield ROUTINE;
    }
    expect(await pipe(endless(), 'grep basket | head -1')).toMatchObject({ text: ROUTINE.trim(), gaps: [] });
  });

  it('says how far it got if the response breaks off, and drops the unfinished line', async () => {
    async function* broken() {
      yield Buffer.from('one\ntwo\nhalf a sec');
      throw new Error('reset');
    }
    expect(await pipe(broken(), 'cat')).toMatchObject({
      text: 'one\ntwo',
      gaps: [expect.stringContaining('after 2 lines')],
    });
  });

  it('keeps both ends of a long result, and counts the lines between them', async () => {
    const numbers = Array.from({ length: 900 }, (_, at) => `${at + 100}\n`);
    const { text, gaps } = await pipe(numbers, 'cat', { maxChars: 16 });
    expect([text, gaps]).toEqual([
      '100\n101\n[... 896 more]\n998\n999',
      [expect.stringContaining('896 lines after line 2')],
    ]);
  });

  it('goes on after a line that is too long', async () => {
    const { text, gaps } = await pipe([`start ${'x'.repeat(2 ** 21)}\nnext`], 'cat');
    expect([text, gaps]).toEqual(['start\nnext', [expect.stringContaining('1 MiB')]]);
  });
});
