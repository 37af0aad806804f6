import { describe, expect, it } from '@jest/globals';
import * as z from 'zod';
import { KnownCommands } from '../../../src/config/known-commands.js';
import { parseYaml } from '../../../src/config/yaml-file.js';

const File = z.object({ knownCommands: KnownCommands });

describe.each(['\n', '\r\n'])('forms in a file whose lines end in %j', (end) => {
  /** The key `destructive` is on line 3. */
  const parse = (forms: string) => {
    const text = `knownCommands:\n  - program: shopctl\n    destructive:${forms.replaceAll('\n', '\n      ')}\n`;
    return parseYaml({ path: 'medic.yaml', text: text.replaceAll('\n', end) }, File);
  };

  it.each([
    ['\ncart wipe\ncart drop', 4, 'joins the lines'],
    [' cart wipe\ncart drop', 3, 'joins the lines'],
    [' >\ncart wipe\ncart drop', 3, 'joins the lines'],
    [' "cart wipe\ncart drop"', 3, 'joins the lines'],
    ['\n- reset\n- cart wipe\n  cart drop', 5, 'joins the lines'],
    [' [cart wipe\ncart drop]', 3, 'joins the lines'],
    [' cart wipe, cart drop', 3, 'between forms'],
    [' |\nreset\n\ncart wipe, cart drop', 6, 'between forms'],
    ['\n- reset\n- cart wipe, cart drop', 5, 'between forms'],
    [' |\nreset\ncart {wipe', 5, 'for each'],
  ])('are rejected at the line of the slip: %j', (forms, line, reason) => {
    expect(() => parse(forms)).toThrow(new RegExp(`medic.yaml:${line}:\\d+ .*${reason}`));
  });

  it.each([
    ' |\ncart wipe\ncart drop',
    '\n- cart wipe\n- cart drop # for good',
    ' [cart wipe,\ncart drop]',
    ' >-\ncart wipe |\ncart drop',
    '\ncart {wipe,drop}',
    ' tag a\\,b',
  ])('are accepted: %j', (forms) => expect(parse(forms).knownCommands).toHaveLength(1));
});
