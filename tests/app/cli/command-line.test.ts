import { describe, expect, it } from '@jest/globals';
import { runCommandLine } from '../../../app/cli/command-line.js';
import { unsetEmptyVariables } from '../../../app/cli/empty-variables.js';
import { formatCliCommand } from '../../../app/cli/format-command.js';
import { createProgram } from '../../../app/cli/program.js';
import { createMockScreen, type MockScreen } from './mock-screen.js';

const run = (...argv: string[]) => runOn(createMockScreen(), argv);

async function runOn({ screen, out, err }: MockScreen, argv: readonly string[]) {
  const code = await runCommandLine(argv, screen);
  return { code, out: out(), err: err() };
}

describe('the command line', () => {
  it.each([
    [['tikets'], "unknown command 'tikets'. Did you mean tickets?", './medic --help'],
    [['chaos', 'injct'], "unknown command 'injct'. Did you mean inject?", './medic chaos --help'],
    [['demo', '--falt', 'x'], "unknown option '--falt'. Did you mean --fault?", './medic demo --help'],
    [['--bogus'], "unknown option '--bogus'.", './medic --help'],
    [['watch'], "missing required argument 'ticket'.", './medic watch --help'],
    [['approve', '7'], 'approve requires --reason when there is no terminal to prompt on.', './medic approve --help'],
    [['amend', '7'], "required option '--reason <text>' not specified.", './medic amend --help'],
    [['help', 'bogus'], "unknown command 'bogus'.", './medic --help'],
    [
      ['demo', '--profile', 'slow'],
      "option '--profile <name>' argument 'slow' is invalid. Allowed choices are fast, real.",
      './medic demo --help',
    ],
    [
      ['up', '--stores', '2'],
      "option '--stores <n>' argument '2' is invalid. Expected an integer from 3 to 6.",
      './medic up --help',
    ],
    [
      ['up', '--ui-port', ' '],
      "option '--ui-port <port>' argument ' ' is invalid. Expected an integer from 1 to 65535.",
      './medic up --help',
    ],
  ])(
    'rejects %j with exit code 2 and one line that gives the problem and where to find help',
    async (argv, expectedText, help) => {
      expect(await run(...argv)).toEqual({ code: 2, out: [], err: [`MEDIC_USAGE  ${expectedText} See \`${help}\`.`] });
    },
  );

  it('wraps an error on a terminal, and puts the next step on its own line', async () => {
    const { err } = await runOn(createMockScreen({ columns: 60 }), ['chaos', 'inject', 'node_kil']);
    expect(err).toEqual([
      'MEDIC_CHAOS_UNKNOWN_FAULT  unknown fault node_kil. Did you',
      '  mean node_kill?',
      '  List faults with `./medic chaos list`.',
    ]);
  });

  it.each([
    [['chaos', 'inject', 'node_kil'], 'List faults with `./medic chaos list --home /x`.'],
    [['chaos', 'inject'], 'See `./medic chaos inject --help`.'],
  ])('suggests the next command for %j exactly as it must be typed for that home directory', async (argv, next) => {
    const { err } = await run(...argv, '--home', '/x');
    expect(err).toEqual([expect.stringContaining(next)]);
  });

  it('quotes suggested commands, and includes the medic.yaml that was specified', async () => {
    const { err } = await run('chaos', 'inject', 'node_kil', '--home', "/my files/it's");
    expect(err[0]).toContain("`./medic chaos list --home '/my files/it'\\''s'`");
    expect(formatCliCommand('doctor', { home: '.medic', config: 'a b.yaml' })).toBe(
      "./medic doctor --config 'a b.yaml'",
    );
  });

  it('treats an empty variable as unset', () => {
    const env = { MEDIC_HOME: '', TEMPORAL_ADDRESS: ' ', MEDIC_CONFIG: 'x', TZ: '' };
    unsetEmptyVariables(env);
    expect(env).toEqual({ MEDIC_CONFIG: 'x', TZ: '' });
  });

  it.each([[[]], [['--help']], [['help']]])('prints help on stdout and succeeds for %j', async (argv) => {
    const { code, out, err } = await run(...argv);
    expect([code, err]).toEqual([0, []]);
    expect(out[0]).toBe('Usage: medic [options] [command]');
  });

  it('lists every command and subcommand in its help', async () => {
    const { out } = await run();
    const page = out.join('\n');
    const program = createProgram({ screen: createMockScreen().screen, done: () => {} });
    const commands = program.createHelp().visibleCommands(program);
    expect(commands).toHaveLength(54);
    for (const subcommand of commands) {
      expect(page).toMatch(new RegExp(`\n  ${subcommand.name()}[ |]`));
      for (const inner of subcommand.commands) expect(subcommand.description()).toContain(inner.name());
    }
  });

  it.each([[['lab']], [['help', 'lab']], [['lab', '--help']]])("prints the command's own help for %j", async (argv) => {
    const { code, out } = await run(...argv);
    expect([code, out[0]]).toEqual([0, 'Usage: medic lab [options] [command]']);
  });
});
