import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../../../src/config/yaml-file.js';
import { MedicError } from '../../../src/domain/errors.js';
import { withHome } from '../evidence/home.js';
import { withFile } from './config-file.js';

const Host = z
  .strictObject({ name: z.string(), port: z.int().min(1).max(65535), apiKey: z.string().regex(/^k/).optional() })
  .describe('a host');
const Schema = z
  .strictObject({
    environment: z.enum(['lab', 'staging']),
    hosts: z.array(Host).min(1),
    limits: z.strictObject({ turns: z.number() }).describe('the limits').optional(),
  })
  .describe('a configuration');

const GOOD = 'environment: lab\nhosts:\n  - name: a\n    port: 1\n';

function getParseError(text: string, firstLine?: number) {
  try {
    parseYaml({ path: 'medic.yaml', text, firstLine }, Schema);
  } catch (failure) {
    if (!(failure instanceof MedicError)) throw failure;
    return `${failure.code} ${failure.message}`;
  }
  return 'accepted';
}

describe('a YAML file', () => {
  it('is returned as parsed by the schema', () => {
    expect(parseYaml({ path: 'medic.yaml', text: GOOD }, Schema)).toEqual({
      environment: 'lab',
      hosts: [{ name: 'a', port: 1 }],
    });
  });

  it('is read with the hash of its bytes', () =>
    withFile('x.yaml', 'a: 1\n', async (path) => {
      expect(await readConfigText(path)).toEqual({
        text: 'a: 1\n',
        sha256: '37b128c59f1f5097f73f82691cb519f1f568667faab5ced1b4ab979d36837eae',
      });
    }));

  it('is rejected with its path when it does not exist', async () => {
    await expect(readConfigText('/nowhere/medic.yaml')).rejects.toMatchObject({
      code: 'MEDIC_CONFIG_UNREADABLE',
      message: "/nowhere/medic.yaml  ENOENT: no such file or directory, open '/nowhere/medic.yaml'",
    });
  });

  it.each([
    [
      'an unknown key, with its location and a suggestion',
      `${GOOD}hots: []\nlimts: {}\n`,
      'MEDIC_CONFIG_UNKNOWN_KEY medic.yaml:5:1  `hots` is not a setting of a configuration. Valid settings: `environment`, `hosts`, `limits`.\nmedic.yaml:6:1  `limts` is not a setting of a configuration. Did you mean `limits`?',
    ],
    [
      'an unknown nested key',
      'environment: lab\nhosts:\n  - name: a\n    prot: 1\n    port: 2\n',
      'MEDIC_CONFIG_UNKNOWN_KEY medic.yaml:4:5  `prot` is not a setting of a host. Valid settings: `name`, `port`, `apiKey`.',
    ],
    [
      'a misspelt key, which is not also reported as missing',
      'enviroment: lab\nhosts: [{name: a, port: 1}]\n',
      'MEDIC_CONFIG_UNKNOWN_KEY medic.yaml:1:1  `enviroment` is not a setting of a configuration. Did you mean `environment`?',
    ],
    [
      'a missing key, reported at its parent mapping',
      'environment: lab\nhosts:\n  - port: 1\n',
      'MEDIC_CONFIG_INVALID medic.yaml:3:5  `hosts[0].name` is missing.',
    ],
    [
      'a value of the wrong type',
      `${GOOD}limits: {turns: many}\n`,
      'MEDIC_CONFIG_INVALID medic.yaml:5:17  `limits.turns` must be a number, not `many`.',
    ],
    [
      'a fraction where an integer is expected',
      'environment: lab\nhosts: [{name: a, port: 1.5}]\n',
      'MEDIC_CONFIG_INVALID medic.yaml:2:25  `hosts[0].port` must be a whole number, not `1.5`.',
    ],
    [
      'a value that is not one of the allowed options',
      'environment: prod\nhosts: [{name: a, port: 1}]\n',
      'MEDIC_CONFIG_INVALID medic.yaml:1:14  `environment` must be one of `lab`, `staging`, not `prod`.',
    ],
    [
      'a value out of range',
      'environment: lab\nhosts: [{name: a, port: 70000}]\n',
      'MEDIC_CONFIG_INVALID medic.yaml:2:25  `hosts[0].port` must be at most 65535, not `70000`.',
    ],
    [
      'a list that is too short',
      'environment: lab\nhosts: []\n',
      'MEDIC_CONFIG_INVALID medic.yaml:2:8  `hosts` must be at least 1 entry long.',
    ],
    [
      'a mapping where a list is expected',
      'environment: lab\nhosts: {name: a}\n',
      'MEDIC_CONFIG_INVALID medic.yaml:2:8  `hosts` must be a list, not a mapping.',
    ],
    [
      'an empty value',
      'environment:\nhosts: [{name: a, port: 1}]\n',
      'MEDIC_CONFIG_INVALID medic.yaml:1:13  `environment` must be one of `lab`, `staging`, but is empty.',
    ],
    ['an empty file', '', 'MEDIC_CONFIG_INVALID medic.yaml:1:1  The file must be a mapping, but is empty.'],
    [
      'a duplicate key',
      `${GOOD}environment: staging\n`,
      'MEDIC_CONFIG_SYNTAX medic.yaml:5:1  `environment` is given more than once.',
    ],
    [
      'bad indentation',
      'a:\n  b: 1\n c: 2\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:3:1  All mapping items must start at the same column.',
    ],
    [
      'a tab as indentation',
      'environment: lab\nlimits:\n\tturns: 1\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:3:1  This line is indented with a tab; use spaces.',
    ],
    [
      'a tab after spaces',
      'environment: lab\nhosts:\n  - name: a\n  \tport: 1\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:4:3  This line is indented with a tab; use spaces.',
    ],
    [
      'a tab as indentation in a flow mapping',
      'environment: lab\nlimits: {\n\tturns: 1 }\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:3:1  This line is indented with a tab; use spaces.',
    ],
    [
      'Markdown code fences copied with an example',
      `\`\`\`yaml\n${GOOD}\`\`\`\n`,
      'MEDIC_CONFIG_SYNTAX medic.yaml:1:1  This line is a Markdown code fence, not YAML: keep only the text between the fences.\nmedic.yaml:6:1  This line is a Markdown code fence, not YAML: keep only the text between the fences.',
    ],
    [
      'a character that is not encoded as UTF-8',
      `environment: lab\nhosts: [{name: caf\ufffd, port: 1}]\n`,
      'MEDIC_CONFIG_SYNTAX medic.yaml:2:16  `caf\ufffd` contains a character that is not valid UTF-8: save the file as UTF-8.',
    ],
    [
      'a tag that would run code',
      'environment: !!js/function "x"\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:1:14  Unresolved tag: tag:yaml.org,2002:js/function.',
    ],
    [
      'an alias with no matching anchor',
      'environment: *lab\n',
      'MEDIC_CONFIG_SYNTAX medic.yaml:1:14  `*lab` does not match any anchor defined above it.',
    ],
    [
      'a second document',
      `${GOOD}---\n${GOOD}`,
      'MEDIC_CONFIG_SYNTAX medic.yaml:5:1  A second YAML document starts here, but only one is supported.',
    ],
  ])('is rejected for %s', (_what, text, expected) => {
    expect(getParseError(text)).toBe(expected);
  });

  it.each([
    ['UTF-8 with a byte order mark', GOOD, (text: string) => Buffer.from(`\ufeff${text}`)],
    ['UTF-16', GOOD, (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16 without a byte order mark', GOOD, (text: string) => Buffer.from(text, 'utf16le')],
    ['big-endian UTF-16', GOOD, (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['Windows line endings', GOOD.replaceAll('\n', '\r\n'), Buffer.from],
    ['classic Mac line endings', GOOD.replaceAll('\n', '\r'), Buffer.from],
    ['no-break spaces', GOOD.replaceAll(' ', '\u00a0'), Buffer.from],
    [
      'no-break spaces within a line',
      'environment:\u00a0lab\u00a0\nhosts:\u00a0[{\u00a0name:\u00a0a,\u00a0port:\u00a01\u00a0}]',
      Buffer.from,
    ],
    ['a quoted number', GOOD.replace('port: 1', 'port: "1"'), Buffer.from],
    ['an empty optional section', `${GOOD}limits:\n`, Buffer.from],
  ])('parses the same when saved or typed with %s', (_what, text, save: (text: string) => Buffer) =>
    withHome(async (home) => {
      const path = join(home, 'medic.yaml');
      await writeFile(path, save(text));
      const read = await readConfigText(path);
      expect(parseYaml({ path, ...read }, Schema)).toEqual({ environment: 'lab', hosts: [{ name: 'a', port: 1 }] });
    }),
  );

  it('preserves non-breaking spaces inside text values', () => {
    const text = 'a: "x:\u00a0y" # z:\u00a0\nb: |\n  x:\u00a0y\nc: Note\u00a0:\u00a0x\n';
    expect(parseYaml({ path: 'x', text }, z.record(z.string(), z.string()))).toEqual({
      a: 'x:\u00a0y',
      b: 'x:\u00a0y\n',
      c: 'Note\u00a0:\u00a0x',
    });
  });

  it('keeps number-like strings as written, and accepts YAML 1.1 booleans', () => {
    const schema = z.strictObject({ version: z.string(), isOn: z.boolean(), isOff: z.boolean() });
    expect(parseYaml({ path: 'x', text: 'version: 8.10\nisOn: yes\nisOff: "False"\n' }, schema)).toEqual({
      version: '8.10',
      isOn: true,
      isOff: false,
    });
  });

  it.each([
    ['a folder', '/tmp', /EISDIR/],
    ['a device with endless output', '/dev/zero', /the file is larger than 4 MiB$/],
  ])('is rejected immediately when it is %s', async (_what, path, message) => {
    await expect(readConfigText(path)).rejects.toMatchObject({
      code: 'MEDIC_CONFIG_UNREADABLE',
      message: expect.stringMatching(message),
    });
  });

  it('is rejected when it is binary', () =>
    withFile('x.yaml', 'ab\0c', async (path) => {
      await expect(readConfigText(path)).rejects.toMatchObject({
        message: expect.stringContaining('it is not plain text'),
      });
    }));

  it('is rejected when its aliases expand exponentially', () => {
    const lines = ['a0: &a0 [x, x, x, x, x, x, x, x, x]'];
    for (let i = 1; i < 9; i++)
      lines.push(
        `a${i}: &a${i} [${Array(9)
          .fill(`*a${i - 1}`)
          .join(', ')}]`,
      );
    expect(getParseError(lines.join('\n'))).toBe(
      'MEDIC_CONFIG_SYNTAX medic.yaml:1:1  Excessive alias count indicates a resource exhaustion attack.',
    );
  });

  it('never has the value of a secret key shown in an error', () => {
    expect(getParseError('environment: lab\nhosts: [{name: a, port: 1, apiKey: "hunter2"}]\n')).toMatch(
      /^MEDIC_CONFIG_INVALID medic\.yaml:2:36 {2}`hosts\[0\]\.apiKey` [^`]*pattern \/\^k\/\.$/,
    );
  });

  it('reports line numbers relative to the enclosing file when it is front matter', () => {
    expect(getParseError('environment: prod\nhosts: [{name: a, port: 1}]\n', 2)).toMatch(
      /^MEDIC_CONFIG_INVALID medic\.yaml:2:14 /,
    );
  });
});

it.each([
  ['"1"', 1],
  ["' 0 '", 0],
  ['"false"', false],
  ['Majority', 'majority'],
])('reads %s in a setting that has several types', (written, value) => {
  const schema = z.object({ value: z.union([z.int(), z.boolean(), z.literal('majority')]) });
  expect(parseYaml({ path: 'a.yaml', text: `value: ${written}` }, schema)).toEqual({ value });
});
