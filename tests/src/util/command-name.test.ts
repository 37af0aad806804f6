import { expect, it } from '@jest/globals';
import { withCommandName } from '../../../src/util/command-name.js';

it('names the installed command in advice', () => {
  expect(withCommandName('Run `./medic doctor`, or ./medic up --help', 'medic')).toBe(
    'Run `medic doctor`, or medic up --help',
  );
});

it.each(['./medic.yaml', '--home ../medic up', 'cd ./medic/state'])('leaves the path in `%s` alone', (text) => {
  expect(withCommandName(text, 'medic')).toBe(text);
});
