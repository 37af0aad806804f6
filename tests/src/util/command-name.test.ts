import { expect, it } from '@jest/globals';
import { getInvokedCommand, withCommandName } from '../../../src/util/command-name.js';

it('names the installed command in advice', () => {
  expect(withCommandName('Run `./medic doctor`, or ./medic up --help', 'medic')).toBe(
    'Run `medic doctor`, or medic up --help',
  );
});

it.each([
  ['/srv/medic/medic', '/srv/medic', {}, './medic'],
  ['/usr/local/bin/medic', '/home/ana', { PATH: '/bin:/usr/local/bin/' }, 'medic'],
  ['/app/node_modules/.bin/medic', '/app', { PATH: '/app/node_modules/.bin', npm_command: 'exec' }, 'npx medic'],
  [
    '/cache/_npx/1/.bin/medic',
    '/app',
    { PATH: '/cache/_npx/1/.bin', npm_command: 'exec', npm_config_package: 'medic.tgz' },
    '/cache/_npx/1/.bin/medic',
  ],
  ['/srv/medic/medic', '/home/ana', { PATH: '/bin' }, '/srv/medic/medic'],
  ['/srv/medic/dist/app/worker/main.js', '/srv/medic', {}, null],
])('names the command as it was invoked: %s in %s', (script, cwd, env, expected) => {
  expect(getInvokedCommand({ script, cwd, env })).toBe(expected);
});

it.each(['./medic.yaml', '--home ../medic up', 'cd ./medic/state'])('leaves the path in `%s` alone', (text) => {
  expect(withCommandName(text, 'medic')).toBe(text);
});
