import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { assignVariables, readShellFile } from '../../../src/util/shell-file.js';

const runBash = (script: string) => execFileSync('bash', ['-c', script], { encoding: 'utf8' });

it('passes every value to a script as text', () => {
  const text = `it's $(echo run) \`echo run\` "quoted" * \\\n# second line`;
  const variables = assignVariables({ text, list: [text, '', 7], none: [], yes: true, no: false });
  const output = runBash(`${variables}\nprintf '%s\\0' "$text" "\${list[@]}" "\${none[@]}" "$yes" "$no"`);
  expect(output.split('\0')).toEqual([text, text, '', '7', '1', '', '']);
});

it('includes the files that a script sources, because the host does not have them', () => {
  const script = readShellFile('src/host/scripts/journal/read.sh');
  expect(script).toContain(readShellFile('src/host/scripts/clock.sh'));
  expect(script).not.toMatch(/^(source|#)/m);
});
