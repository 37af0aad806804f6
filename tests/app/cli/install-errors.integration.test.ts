import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { execa } from 'execa';
import { compiledFile } from '../../../src/util/package-root.js';
import { withHome } from '../../src/evidence/home.js';

/** Makes Node read other text for one file of a package that a worker needs. */
const buildPreload = (text: string) => `const Module = require('node:module');
const { _compile } = Module.prototype;
Module.prototype._compile = function (code, file, ...rest) {
  const isDamaged = file.endsWith('/@temporalio/worker/lib/worker.js');
  return _compile.call(this, isDamaged ? ${JSON.stringify(text)} : code, file, ...rest);
};`;

it.each([
  ['needs a file that is missing', "require('./gone');"],
  ['has a file that is cut short', 'function half('],
])(
  'doctor names an installed package that %s, without a stack trace',
  (_title, text) =>
    withHome(async (cwd) => {
      writeFileSync(join(cwd, 'preload.cjs'), buildPreload(text));
      const args = ['--require', './preload.cjs', compiledFile('app/cli/main.ts'), 'doctor', '--offline'];
      const { failed, all } = await execa(process.execPath, args, { cwd, all: true, reject: false });
      expect([failed, all]).toEqual([true, expect.stringMatching(/MEDIC_INSTALL_INCOMPLETE .*--reinstall/)]);
      expect(all).not.toMatch(/^\s+at /m);
    }),
  60_000,
);
